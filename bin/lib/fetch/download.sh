# shellcheck shell=bash disable=SC2034 # the variables are for the scripts that source this
# Downloads from makers' releases, verified by their published checksums. Sourced after common.sh.

readonly github=${MIRROR_GITHUB:-https://github.com}
readonly hashicorp=${MIRROR_HASHICORP:-https://releases.hashicorp.com}

# This machine's architecture, as Go names it.
architecture=$(uname -m)
architecture=${architecture/x86_64/amd64}
architecture=${architecture/aarch64/arm64}

# Waits for any other run that fetches $1, and makes the directory $scratch, which is deleted when the script ends.
begin_fetch() {
    mkdir -p .local
    if has flock; then
        exec 9>".local/$1.lock"
        flock 9
    fi
    scratch=$(mktemp -d "$PWD/.local/$1.XXXXXX")
    trap 'rm -rf "$scratch"' EXIT
}

# download URL FILE. Gives up after a minute without data.
download() {
    if ! has curl && ! has wget; then
        bin/lib/setup curl:curl update-ca-certificates:ca-certificates
        has curl || { say "$1 can't be fetched without curl or wget"; return 1; }
    fi
    if has curl; then
        curl --fail --silent --show-error --location --retry 3 --connect-timeout 20 --speed-time 60 --output "$2" "$1"
    else
        wget --quiet --tries 4 --timeout 60 --output-document "$2" "$1"
    fi || { say "cannot download $1"; return 1; }
}

# download_release NAME DIRECTORY_URL FILE CHECKSUM_FILE: downloads the file into $scratch, and fails unless it has its
# published SHA-256 or SHA-512. The checksum file is a list as sha256sum writes it, or a single checksum.
download_release() {
    local name=$1 url=$2 file=$3 checksums=$4 published actual program=sha256sum
    say "fetching $name from $url"
    download "$url/$checksums" "$scratch/$checksums" || return
    with_progress "fetching $name" download "$url/$file" "$scratch/$file" || return

    published=$(awk -v file="$file" 'NF == 1 || $2 == file { print $1; exit }' "$scratch/$checksums")
    [[ ${#published} -ne 128 ]] || program=sha512sum
    actual=$("$program" <"$scratch/$file") || return
    actual=${actual%% *}
    if [[ $actual != "$published" ]]; then
        say "refusing $file: its checksum is $actual, but the one published in $checksums is '$published'"
        return 1
    fi
}

# unzip_program FILE PROGRAM: takes the program out of a zip file, both in $scratch.
unzip_program() {
    local jdk
    if has unzip; then
        unzip -q "$scratch/$1" "$2" -d "$scratch" || return
    else
        jdk=$(bin/lib/fetch/jdk) || return
        "$jdk/bin/jar" --extract --file "$scratch/$1" --dir "$scratch" "$2" || return
    fi
    chmod +x "$scratch/$2"
}
