#!/usr/bin/env bash
# Cross-compiles the unit tests of libconsensus, libtopology and libkvstore for arm64, and runs them with qemu-user.
# Debian's libraries for arm64 are unpacked, not installed. They and the build are kept in BUILD-arm64.
#   arm64.sh SOURCE BUILD
set -euo pipefail
ROOT=$1 PROGRAM=arm64.sh
build=$2-arm64
# shellcheck source=scripts/say.sh
source "$ROOT/scripts/say.sh"
# shellcheck source=scripts/servers.sh
source "$ROOT/scripts/servers.sh"
# shellcheck source=scripts/packages.sh
source "$ROOT/scripts/packages.sh"
# shellcheck source=scripts/build.sh
source "$ROOT/scripts/build.sh"

if ! has_version 16 aarch64-linux-gnu-g++ -dumpversion || ! have qemu-aarch64 || ! have mmdebstrap; then
  echo 'SKIPPED: it needs GCC 16 as aarch64-linux-gnu-g++, and the Debian packages qemu-user and mmdebstrap'
  exit 77
fi

unpack_libraries() {
  local uri options package libraries=(catch2 libstdc++6)
  for package in "${BUILD_PACKAGES[@]}"; do
    [[ $package != *-dev ]] || libraries+=("$package")
  done
  IFS=$'\t' read -r uri options < <(find_mirror "$DISTRIBUTION") || die "no Debian archive in this machine's apt sources"
  apt-config dump Acquire::http Acquire::https Acquire::Check-Valid-Until >"$build/apt.conf"
  rm -rf "$sysroot.new"
  mmdebstrap --quiet --variant=extract --architectures=arm64 --include="${libraries[*]}" --aptopt="$build/apt.conf" \
    "$DISTRIBUTION" "$sysroot.new" "deb ${options:+[$options] }$uri $DISTRIBUTION main"
  # An absolute link would lead to this machine's own library.
  find "$sysroot.new" -type l -lname '/*' -printf '%l\0%p\0' | while read -rd '' target && read -rd '' link; do
    ln -sfn "$sysroot$target" "$link"
  done
  mv "$sysroot.new" "$sysroot"
}

sysroot=$build/sysroot
mkdir -p "$build"
[[ -d $sysroot ]] || unpack_libraries
cmake -S "$ROOT" -B "$build" -G Ninja -DORCHESTRATOR_WARNINGS_AS_ERRORS=ON -DCMAKE_SYSTEM_NAME=Linux \
  -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CXX_COMPILER=aarch64-linux-gnu-g++ -DCMAKE_SYSROOT="$sysroot" \
  -DCMAKE_FIND_ROOT_PATH_MODE_{LIBRARY,INCLUDE,PACKAGE}=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_PROGRAM=NEVER \
  -DCMAKE_CROSSCOMPILING_EMULATOR="qemu-aarch64;-L;$sysroot"

mapfile -t tests < <(ctest --test-dir "$build" -L '^unit$' --show-only=json-v1 | jq -r '.tests[] |
  select(.properties[] | .name == "WORKING_DIRECTORY" and (.value | test("/tests/(net|consensus|topology|kvstore)(/|$)"))) | .name')
pattern=$(IFS='|' && echo "^(${tests[*]})\$")
mapfile -t programs < <(awk -F '[ ,]' -v pattern="$pattern" '$1 ~ pattern { print $2 }' "$build/test-needs.txt" | sort -u)
cmake --build "$build" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(job_count)}" --target "${programs[@]}" -- -k 0
ctest --test-dir "$build" --parallel 4 --output-on-failure --no-tests=error -R "$pattern"
echo "ran ${#tests[@]} unit tests on arm64"
