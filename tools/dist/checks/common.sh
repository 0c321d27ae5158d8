# shellcheck shell=bash
# Shared by the checks of the packages. Each check works in $work, and stops the processes in $pids when it ends.
set -euo pipefail

work=$(mktemp -d "${TMPDIR:-/tmp}/heartwood-check.XXXXXX")
chmod 755 "$work"
pids=()
kept_logs=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)/target/check-logs/${0##*/}-${work##*.}

fail() {
  echo "FAILED: $*" >&2
  find "$work" -name '*.log' -type f -exec tail -v -n 20 {} + >&2
  exit 1
}

passed() {
  echo "ok: $*"
}

# A check redefines this to undo what it has done outside $work.
undo() {
  :
}

# An ERROR in the log of a node fails the check.
finish() {
  local pid status=$?
  for pid in "${pids[@]}"; do
    kill -KILL "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  undo || true
  if grep -rsE --include='*.log' '[0-9]{2}\.[0-9]{3} ERROR \[|"level":"ERROR","thread"' "$work" >&2; then
    echo "FAILED: a node has logged an error" >&2
    status=1
  fi
  if [ "$status" = 1 ] || [ "${CI:-}" = true ]; then
    (mkdir -p "$kept_logs" && cd "$work" && find . -name '*.log' -type f -exec tar -czf "$kept_logs/logs.tar.gz" {} +) || true
  fi
  chmod -R u+w "$work"
  rm -rf "$work"
  exit "$status"
}
trap finish EXIT

# tests/check takes the exit code 77 for a skipped check.
require() {
  local tool
  for tool; do
    command -v "$tool" >/dev/null || { echo "this check needs $tool" >&2 && exit 77; }
  done
}

# await WHAT COMMAND…: repeats the command until it succeeds.
await() {
  local pid what=$1 deadline=$((SECONDS + 180))
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out: $what"
    for pid in "${pids[@]}"; do
      kill -0 "$pid" 2>/dev/null || fail "a node has ended while waiting for $what"
    done
    sleep 0.2
  done
}

# replies EXPECTED ARGUMENT…: whether redis-cli prints that.
replies() {
  [ "$(redis-cli -h 127.0.0.1 "${@:2}")" = "$1" ]
}

# info FIELD ARGUMENT…: one field of INFO.
info() {
  redis-cli -h 127.0.0.1 "${@:2}" INFO everything | tr -d '\r' | sed -n "s/^$1://p"
}

# Ends the process that was started last, as a service manager does, and expects the exit code $exit_code, or 0.
stop_last() {
  local status=0
  kill -TERM "${pids[-1]}"
  wait "${pids[-1]}" || status=$?
  unset 'pids[-1]'
  [ "$status" = "${exit_code:-0}" ] || fail "the node has ended with exit code $status"
}

# The first of 500 ports on which nothing listens.
free_ports() {
  local base
  while base=$((10000 + RANDOM % 20000)); [ -n "$(ss -Hltn "sport >= $base and sport < $((base + 500))")" ]; do :; done
  echo "$base"
}

# Whether a process has loaded its native libraries from the installation, not from a temporary directory.
has_installed_libraries() {
  local name
  for name in liblmdb libjffi libnetty_transport_native_epoll; do
    grep -q "/lib/native/Linux-[a-z0-9]*/$name" "/proc/$1/maps" || return 1
  done
}
