#!/usr/bin/env bash
# Configures the sources as people without the presets do: configure.sh SOURCE BUILD CXX
set -euo pipefail
source_dir=$1 compiler=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  echo "FAILED: $1"
  cat "$work/log"
  exit 1
}

# configure NAME LIBRARIES [cmake arguments]
configure() {
  cmake -G Ninja -S "$source_dir" -B "$work/$1" -DCMAKE_CXX_COMPILER="$compiler" -DORCHESTRATOR_LIBRARIES="$2" "${@:3}" \
    >"$work/log" 2>&1
}

cached() { sed -n "s/^$2:[A-Z]*=//p" "$work/$1/CMakeCache.txt"; }

configure kvstore kvstore || fail 'kvstore alone'
[[ -z $(cached kvstore MARIADB_LIBRARY)$(cached kvstore SQLite3_LIBRARY) ]] || fail 'kvstore looks for too much'
grep -q -- ' -O2 ' "$work/kvstore/compile_commands.json" || fail 'a build without a type is not optimized'

configure consensus consensus -DCMAKE_DISABLE_FIND_PACKAGE_zstd=ON || fail 'zstd without a CMake package'

# Connector/C as it installs itself. Configuring does not read the files.
mkdir -p "$work"/prefix/{include,lib}/mariadb
touch "$work"/prefix/{include/mariadb/mariadb_version.h,lib/mariadb/libmariadb.so}
configure topology topology -DCMAKE_PREFIX_PATH="$work/prefix" || fail 'topology alone'
[[ $(cached topology MARIADB_LIBRARY) == "$work"/prefix/* ]] || fail 'the library is not that of the header'

configure client client || fail 'client alone'
! grep -rE 'BOOST_(ASIO|BEAST)_(NO|DISABLE)_' "$work"/client/{pkgconfig,compile_commands.json} || fail 'a part of Boost is removed'
configure node node || fail 'node alone'
! configure unknown key-value || fail 'an unknown library is accepted'
