#!/bin/sh
# The entry point of the Redis image. As in the official image, root hands the data over to a user and becomes that user.
set -e
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
  chown -R redis .
  exec setpriv --reuid redis --regid redis --clear-groups "$0" "$@"
fi
umask 0077
exec "$@"
