#!/bin/sh
# The official image's entrypoint by name: `docker-entrypoint.sh ARGS…` is `consul-launcher run ARGS…`.
set -- run "$@"
cl_script=$0
# This script may be called by a link.
[ -f "${0%/*}/consul-launcher" ] || cl_script=$(readlink -f "$0")
. "${cl_script%/*}/consul-launcher"
