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
      # A read-only file does no harm, and the node reports what it cannot use.
      (cd "$folder" && PATH=/bin /bin/find -P . -regextype posix-extended "$@") || true
    fi
  done
}

# A data folder, and the files of Redis and of a node in it. Other services may share the folder.
ours='(log|state|salvage)([.-].*)?|(appendonly|redis|valkey|before-).*|[^/]*[.](rdb|aof|acl)([.].*)?|[^/]*[.](partial|ready)'
ours="[.](/($ours|recoveries[.]txt|[A-Z]{4,}([.](copy|used|anchor))?)(/.*)?)?"

# take_over TEST…: gives the files that pass the test to $owner.
take_over() {
  [ -n "${SKIP_FIX_PERMS:-}" ] || in_folders "$@" -execdir chown -h "${owner%:*}" {} +
}

# If a tool beside the node exhausts the container's memory, the kernel should kill the tool.
case $$:${1:-} in
  1:* | *:server | *:redis-server | *:archive | *:demo | *:cluster) ;;
  *) echo 1000 2>/dev/null >/proc/self/oom_score_adj || true ;;
esac

case ${1:-}:" $* " in
  redis-cli:*" --rdb"*) role=download ;;
  redis-cli:* | *:" redis-server -v " | *:" redis-server --version " | --version:* | *" --help ") return 0 ;;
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

# Root without any capability, as after cap_drop: ALL, cannot become another user. Redis' image then stays root too.
! grep -qs '^CapPrm:[[:space:]]*0*$' /proc/self/status || return 0

given_dir='' dump='' previous=''
for word; do
  [ "$previous" != --dir ] || given_dir=$word
  [ "$previous" != --rdb ] || dump=$word
  previous=$word
done

owner=999:999
if [ "$role" = server ]; then
  given_dir=${given_dir:-$PWD}
  take_over ! -regex "$ours" -prune -o ! -user 999
else
  # The node may be running as another user, so a tool changes only the files of root.
  owner="$(in_folders -maxdepth 2 -path ./log/data.mdb ! -user 0 -printf '%U:%G ')$owner"
  owner=${owner%% *}
  if [ "$role" = download ]; then
    SKIP_DROP_PRIVS=1 "$0" "$@" || exit # Backup jobs write to folders of root.
    [ ! -f "$dump" ] || take_over -user 0 -type f -name "${dump##*/}"
    exit
  fi
  take_over ! -regex "$ours" -prune -o -user 0
fi

as_owner="/bin/setpriv --reuid ${owner%:*} --regid ${owner#*:} --clear-groups --no-new-privs"
$as_owner sh -c : || die "cannot switch from root to user $owner. Start the container as that user (in Compose: user: \"$owner\")."
exec $as_owner "$0" "$@"
