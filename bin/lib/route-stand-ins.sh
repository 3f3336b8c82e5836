# shellcheck shell=bash
# Stand-ins for the programs in the commands of move.md and upgrade.md, for the drill's Terminal.java. The shell runs
# with the variables and in the network of one agent, so a command "in its container" is just run.

sudo() {
    "$@"
}

# Prints the call, which RouteAws.java carries out.
aws() {
    echo "$*"
}

docker() {
    local verb=$1
    shift
    case $verb in
    exec) docker_exec "$@" ;;
    run) docker_run "$@" ;;
    cp) cp "${1#CONTAINER:}" "$2" ;;
    inspect) echo "$TASK_OF_CONTAINER" ;;
    *)
        echo "the drill has no stand-in for docker $verb" >&2
        return 64
        ;;
    esac
}

# With -it, a person types the datacenter's name.
docker_exec() {
    local variables=() typed=
    while [[ $1 != CONTAINER ]]; do
        case $1 in
        -it) typed=dc1 ;;
        -e)
            variables+=("$2")
            shift
            ;;
        *)
            echo "the drill has no stand-in for docker exec $1" >&2
            return 64
            ;;
        esac
        shift
    done
    env "${variables[@]}" "${@:2}" <<<"$typed"
}

# The network, the variables and the volume are the agent's already.
docker_run() {
    local entrypoint=
    while [[ $1 != IMAGE ]]; do
        [[ $1 != --entrypoint ]] || entrypoint=$2
        shift
    done
    "$entrypoint" "${@:2}"
}
