#!/usr/bin/env bash
# Checks what is installed by component, and what find_package says: package.sh SOURCE BUILD CXX
set -euo pipefail
source_dir=$1 build_dir=$2 compiler=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0

fail() {
  echo "FAILED: $1"
  failures=$((failures + 1))
}

install_component() { cmake --install "$build_dir" --prefix "$work/$1" --component "$1" >"$work/install.log"; }

# expect_program COMPONENT PROGRAM PAGE…: the component is this program with its completion and manual pages, and nothing
# else.
expect_program() {
  install_component "$1" || fail "component $1 cannot be installed: $(tail -n 3 "$work/install.log")"
  local wanted
  wanted=$(printf '%s\n' "bin/$2" "share/bash-completion/completions/$2" "${@:3}" | sort)
  [ "$(cd "$work/$1" && find . -type f -size +0 -printf '%P\n' | sort)" = "$wanted" ] || fail "component $1 is not $wanted"
  "$work/$1/bin/$2" --help >/dev/null || fail "$2 does not run"
}

# configure NAME "find_package arguments" [cmake arguments]: its output is in $work/NAME.log.
configure() {
  local name=$1 wanted=$2
  shift 2
  mkdir -p "$work/$name"
  cat >"$work/$name/CMakeLists.txt" <<LISTS
cmake_minimum_required(VERSION 3.25)
project(probe LANGUAGES CXX)
find_package(orchestrator CONFIG $wanted)
foreach(target IN ITEMS consensus::node topology::discovery kvstore::consul consensus::simulator orchestrator::client orchestrator::node)
  if(TARGET \${target})
    message(STATUS "has \${target}")
  endif()
endforeach()
LISTS
  cmake -G Ninja -S "$work/$name" -B "$work/$name/build" -DCMAKE_CXX_COMPILER="$compiler" \
    -DCMAKE_PREFIX_PATH="$work/libraries" "$@" >"$work/$name.log" 2>&1
}

expect_text() { tr -s ' \n' ' ' <"$work/$1.log" | grep -qF -- "$2" || { fail "$1 does not say: $2"; cat "$work/$1.log"; }; }
expect_no_text() { ! grep -qF -- "$2" "$work/$1.log" || fail "$1 says: $2"; }

expect_program server orchestrator share/man/man5/orchestrator.conf.json.5 share/man/man8/orchestrator.8 \
  bin/orchestrator-rebuild-mariadb share/orchestrator/hooks/{donor,haproxy,nsupdate,virtual-ip,webhook}.sh
expect_program client orchestrator-client share/man/man1/orchestrator-client.1
if install_component sever 2>"$work/unknown.log"; then fail "an unknown component is installed"; fi
expect_text unknown "There is no component sever; there are server, client, libraries, simulators. Nothing was installed."
[ ! -e "$work/sever" ] || fail "an unknown component leaves something"
install_component libraries || fail "the libraries cannot be installed: $(tail -n 3 "$work/install.log")"
[ ! -e "$work/libraries/bin" ] || fail "the libraries bring programs"

configure everything REQUIRED || fail "all components are not found"
for target in consensus::node topology::discovery kvstore::consul orchestrator::node; do expect_text everything "has $target"; done
expect_no_text everything "has consensus::simulator"

# Neither SQLite, zstd nor a MySQL client is there.
configure kvstore "REQUIRED COMPONENTS kvstore" -DCMAKE_DISABLE_FIND_PACKAGE_SQLite3=ON \
  -DCMAKE_DISABLE_FIND_PACKAGE_zstd=ON -DMARIADB_LIBRARY=MARIADB_LIBRARY-NOTFOUND || fail "kvstore needs too much"
expect_text kvstore "has kvstore::consul"
expect_no_text kvstore "has consensus::node"

# The client needs none of the node's packages.
without_node=(-DCMAKE_DISABLE_FIND_PACKAGE_{SQLite3,SQLiteCpp,ZLIB,fmt,prometheus-cpp,spdlog,zstd}"=ON")
configure group_client "REQUIRED COMPONENTS client" "${without_node[@]}" || fail "client needs too much"
expect_text group_client "has orchestrator::client"
expect_no_text group_client "has orchestrator::node"

# A tool that only calls a group needs no MySQL library.
configure control "REQUIRED COMPONENTS control" "${without_node[@]}" || fail "control needs too much"
! grep -q 'MARIADB_LIBRARY\|MYSQL_LIBRARY' "$work/control/build/CMakeCache.txt" || fail "control looks for a MySQL library"
flags=$(grep '^Libs:' "$(find "$work/libraries" -name orchestrator-control.pc)")
[[ $flags == *topology_core* && ! $flags =~ mariadb|mysql|recovery ]] || fail "control links $flags"

# Neither does a parent project that takes the sources in for libtopology or the client.
for library in topology client; do
  mkdir "$work/parent_$library"
  printf '%s\n' 'cmake_minimum_required(VERSION 3.25)' 'project(parent LANGUAGES CXX)' "set(ORCHESTRATOR_LIBRARIES $library)" \
    "add_subdirectory($source_dir orchestrator)" >"$work/parent_$library/CMakeLists.txt"
  cmake -G Ninja -S "$work/parent_$library" -B "$work/parent_$library/build" -DCMAKE_CXX_COMPILER="$compiler" \
    "${without_node[@]}" >"$work/parent.log" 2>&1 || fail "a parent of $library needs too much: $(cat "$work/parent.log")"
done

configure unknown "REQUIRED COMPONENTS kvstore key-value" && fail "an unknown component is found"
expect_text unknown "it has no component 'key-value'; there are consensus, topology, kvstore, client, node"

exit "$((failures > 0))"
