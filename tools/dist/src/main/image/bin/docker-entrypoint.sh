#!/bin/sh
# The entry point of the image. It runs the commands that the images of Redis and Valkey run, and gives all others to
# heartwood. That command itself starts no shell, because a host may let someone run it with more rights.
set -f
# shellcheck disable=SC2086 # The variable holds several flags.
case ${1:-} in
  --help | --version) exec heartwood "$@" ;;
  --?* | *.conf) exec redis-server "$@" ${VALKEY_EXTRA_FLAGS:-} ;;
  redis-server | valkey-server) exec "$@" ${VALKEY_EXTRA_FLAGS:-} ;;
  sh | ash | bash | redis-* | valkey-* | heartwood | docker-entrypoint.sh | */*) exec "$@" ;;
  *) exec heartwood "$@" ;;
esac
