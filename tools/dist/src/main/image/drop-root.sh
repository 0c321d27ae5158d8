# shellcheck shell=sh
# In the tag VERSION-redis, the launcher includes this file. So it also runs for "sh -c redis-server" and "docker exec".
# As root, a server takes over the data folders and becomes user 999. A tool becomes the owner of the node's data.
# The variables SKIP_FIX_PERMS and SKIP_DROP_PRIVS turn these steps off, as in Redis' image.

# in_folders EXPRESSION…: runs find in the data folders, without following links. No configuration file chooses them,
# because the server's user may be able to write that file.
in_folders() {
  for folder in "$given_dir" "${HEARTWOOD_DIR:-}" "${REDIS_DATA_DIR:-}" "${VALKEY_DATA_DIR:-}" \
    /bitnami/redis/data /bitnami/valkey/data /var/lib/redis-stack /data; do
    folder=${folder%/}
    if [ -d "$folder" ] && [ "$(cd -P "$folder" 2>/dev/null && pwd)" = "$folder" ]; then
      PATH=/bin find -P "$folder" "$@" || true # A read-only file does no harm, and the node reports what it cannot use.
    fi
  done
}

# take_over TEST…: gives the files that pass the test to $owner.
take_over() {
  [ -n "${SKIP_FIX_PERMS:-}" ] || in_folders "$@" -execdir chown -h "${owner%:*}" {} +
}

case ${1:-}:" $* " in
  redis-cli:*" --rdb"*) role=download ;;
  redis-cli:*) return 0 ;;
  redis-server:*" -v "* | *" --version "* | *" --help "*) role=tool ;;
  redis-server:* | server:*) role=server ;;
  *) role=tool ;;
esac

# Bitnami's volume may be mounted above its data folder.
if [ "$role" = server ] && [ -d /bitnami ]; then
  if [ -d /bitnami/valkey ]; then folder=/bitnami/valkey/data; else folder=/bitnami/redis/data; fi
  [ -L "${folder%/*}" ] || (umask 022 && mkdir -p "$folder")
fi
if [ -n "${SKIP_DROP_PRIVS:-}" ] || [ "$(id -u)" != 0 ]; then
  return 0
fi

given_dir='' previous=''
for word; do
  [ "$previous" != --dir ] || given_dir=$word
  previous=$word
done

owner=999:999
if [ "$role" = server ]; then
  take_over ! -user 999
else
  # The node may be running as another user, so a tool changes only the files of root.
  owner="$(in_folders -maxdepth 2 -type d -name log ! -user 0 -printf '%U:%G ')$owner"
  owner=${owner%% *}
  if [ "$role" = download ]; then
    SKIP_DROP_PRIVS=1 "$0" "$@" || exit # Backup jobs write to folders of root.
    take_over -user 0
    exit
  fi
  take_over -user 0
fi

as_owner="setpriv --reuid ${owner%:*} --regid ${owner#*:} --clear-groups --no-new-privs"
$as_owner sh -c : || die "cannot switch from root to user $owner. Start the container as that user (in Compose: user: \"$owner\")."
exec $as_owner "$0" "$@"
