# shellcheck shell=bash
# What the scripts in bin/ share. Sourced, never run.

# Debian leaves these off the PATH of a user without root, who can run nft and iptables in a namespace.
PATH=$PATH:/usr/sbin:/sbin

# Messages go to stderr: what a script prints to stdout is its result.
say() {
    printf '%s: %s\n' "${0##*/}" "$*" >&2
}

fail() {
    say "$@"
    exit 1
}

# Whether this machine has a program, or for NAME.py a module of the system's Python.
has() {
    case $1 in
    *.py) /usr/bin/python3 -c "import ${1%.py}" 2>/dev/null ;;
    *) type -P -- "$1" >/dev/null ;;
    esac
}

# with_progress ACTIVITY COMMAND…: runs the command in a subshell, and says now and then that it still runs.
with_progress() {
    local activity=$1 began=$SECONDS
    shift
    # Nothing is written to the pipe: it closes when the command ends. Above 128 is a timeout, from bash 4 on.
    {
        { "$@" >&3 3>&- || exit; } | while read -r -t "${PROGRESS_SECONDS:-15}" || [[ $? -gt 128 ]]; do
            say "still $activity ($((SECONDS - began)) s)"
        done
    } 3>&1
}

# Prints the default of CONSUL_IMAGE or JDK_IMAGE, which Dockerfile.base names.
default_image() {
    sed -n "s/^ARG $1=//p" Dockerfile.base
}

# Prints an image's name without its tag. A colon before a slash belongs to the registry's port.
repository_of() {
    if [[ ${1##*/} == *:* ]]; then
        printf '%s\n' "${1%:*}"
    else
        printf '%s\n' "$1"
    fi
}

# Whether the directory holds a complete JDK 25, and not only a runtime.
is_jdk25() {
    [[ -x $1/bin/javac && -r $1/release ]] && grep -q '^JAVA_VERSION="25[."]' "$1/release"
}

# Prints the home of a JDK 25: JAVA_HOME if it is one, else the one on PATH, else where packages or bin/lib/fetch/jdk
# install it.
find_jdk25() {
    local javac home
    local candidates=()
    [[ -n ${JAVA_HOME:-} ]] && candidates+=("$JAVA_HOME")
    if javac=$(command -v javac); then
        javac=$(readlink -f "$javac")
        candidates+=("${javac%/bin/javac}")
    fi
    candidates+=(/usr/lib/jvm/*25* /opt/java/* "$HOME"/.sdkman/candidates/java/25* "$HOME"/.jdks/*25*
        /Library/Java/JavaVirtualMachines/*25*/Contents/Home "$PWD/.local/jdk/lib/jvm" "$PWD/.local/temurin")
    for home in "${candidates[@]}"; do
        if is_jdk25 "$home"; then
            printf '%s\n' "$home"
            return
        fi
    done
    return 1
}

# Sets JAVA_HOME and PATH to the JDK and the Maven that pom.xml requires.
prepare_maven() {
    local mvn
    JAVA_HOME=$(bin/lib/fetch/jdk) || exit
    export JAVA_HOME
    mvn=$(bin/lib/fetch/maven) || exit
    [[ $mvn -ef $(type -P mvn) ]] || PATH=${mvn%/*}:$PATH
}
