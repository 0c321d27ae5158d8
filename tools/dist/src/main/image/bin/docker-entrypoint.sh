#!/bin/sh
# The entry point of the image. It runs the commands that the images of Redis and Valkey run, and gives all others to
# heartwood. That command itself starts no shell, because a host may let someone run it with more rights.
set -f
flags=${VALKEY_EXTRA_FLAGS:-}
if [ -n "${HEARTWOOD_REDIS_ENTRYPOINT:-}" ]; then
  flags= # In the tag VERSION-redis, the node reads the variables of other images itself.
  case ${1:-} in
    /opt/bitnami/scripts/redis/run.sh | /opt/bitnami/scripts/valkey/run.sh | /run.sh | /entrypoint.sh)
      [ -e "$1" ] || { shift && HEARTWOOD_REDIS_ENTRYPOINT=script exec redis-server "$@"; } ;;
    '' | - | -v) set -- redis-server "$@" ;;
    init | watch) ;; # BusyBox has these names too.
    *) [ ! -x "/bin/$1" ] || exec "$@" ;;
  esac
fi
# shellcheck disable=SC2086 # The variable holds several flags.
case ${1:-} in
  --help | --version) exec heartwood "$@" ;;
  --?* | *.conf) exec redis-server "$@" $flags ;;
  redis-server | valkey-server) exec "$@" $flags ;;
  sh | ash | bash | redis-* | valkey-* | heartwood | docker-entrypoint.sh | */*) exec "$@" ;;
  *) exec heartwood "$@" ;;
esac
