# shellcheck shell=bash
# What the tests of the packages share. They set $work, a directory.
# shellcheck disable=SC2154

fail() {
  echo "FAILED: $1"
  exit 1
}

# wait_for SECONDS COMMAND…
wait_for() {
  local end=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS <= end)) || return 1
    sleep 0.1
  done
}

# expect DESCRIPTION COMMAND…
expect() {
  local what=$1
  shift
  "$@" || fail "$what"
  echo "ok: $what"
}

says() { [[ $(eval "$1") == "$2" ]]; }

# dpkg_does ARGUMENT…
dpkg_does() {
  dpkg "$@" >"$work/dpkg" 2>&1 </dev/null || fail "dpkg $1"
}
