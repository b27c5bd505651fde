#!/usr/bin/env bash
# Fails over with a server that is linked with each client library, and runs the tests of sessions, TLS and
# authentication with Oracle's. That library comes from conda-forge, and its build is kept in BUILD-mysqlclient.
#   client_libraries.sh SOURCE BUILD E2E-TEST-PROGRAM [cmake arguments]
set -euo pipefail
ROOT=$1 PROGRAM=client_libraries.sh
build=$2 e2e=$3 second=$2-mysqlclient
shift 3
# shellcheck source=scripts/say.sh
source "$ROOT/scripts/say.sh"
# shellcheck source=scripts/servers.sh
source "$ROOT/scripts/servers.sh"
# shellcheck source=scripts/build.sh
source "$ROOT/scripts/build.sh"

# fail_over BUILD LIBRARY
fail_over() {
  local linked
  linked=$(readelf --dynamic "$1/bin/orchestrator" | grep NEEDED | grep -oE 'lib(mariadb|mysqlclient)')
  [[ $linked == "$2" ]] || die "$1/bin/orchestrator is linked with $linked instead of $2"
  for server in MariaDB MySQL; do
    E2E_PROGRAMS=$1/bin "$e2e" --warn NoTests "A killed $server master is replaced*"
    echo "ran a failover of $server with $2"
  done
}

fetch_mysql_library
prefix=$CACHE_DIR/servers/libmysqlclient
if [[ ! -e $prefix/lib/libmysqlclient.so ]]; then
  echo "SKIPPED: MySQL's client library is not available: ./dev setup --libmysqlclient"
  exit 77
fi
# The library finds its own, newer OpenSSL and libstdc++ when it is loaded.
cmake -G Ninja -S "$ROOT" -B "$second" "$@" -DORCHESTRATOR_MYSQL_CLIENT=mysql \
  -DMYSQL_INCLUDE_DIR="$prefix/include/mysql" -DCMAKE_SKIP_RPATH=ON \
  -DCMAKE_EXE_LINKER_FLAGS="-Wl,--allow-shlib-undefined,-rpath,$prefix/lib"
cmake --build "$second" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(job_count)}" \
  --target orchestrator orchestrator-client client_library_on_{mariadb,mysql}

"$second/bin/client_library_on_mariadb" '~[connector-c]'
"$second/bin/client_library_on_mysql" '~[connector-c]'
fail_over "$build" libmariadb
fail_over "$second" libmysqlclient
