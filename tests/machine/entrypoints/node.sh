#!/bin/sh
# The entry point of the Node image. Arguments that name no program are passed to Node.
command -v "$1" >/dev/null || set -- node "$@"
exec "$@"
