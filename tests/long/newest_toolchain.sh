#!/usr/bin/env bash
# Builds everything as docs/develop/libraries.md describes for other systems, with the newest packages that conda-forge
# has for environment.yml. Then runs the unit tests and a failover. The build and its tools are kept in BUILD-conda.
#   newest_toolchain.sh SOURCE BUILD
set -euo pipefail
ROOT=$1 PROGRAM=newest_toolchain.sh
build=$2-conda
# shellcheck source=scripts/say.sh
source "$ROOT/scripts/say.sh"
# shellcheck source=scripts/servers.sh
source "$ROOT/scripts/servers.sh"
# shellcheck source=scripts/build.sh
source "$ROOT/scripts/build.sh"

if ! have micromamba; then
  echo 'SKIPPED: micromamba is not installed'
  exit 77
fi
export MAMBA_ROOT_PREFIX=$CACHE_DIR/micromamba
prefix=$build/tools
if [[ -s $prefix/conda-meta/history ]]; then
  micromamba env update --quiet --yes --prefix "$prefix" --file "$ROOT/environment.yml"
else
  micromamba create --quiet --yes --prefix "$prefix" --file "$ROOT/environment.yml"
fi
with_tools() { micromamba run --prefix "$prefix" "$@"; }

with_tools cmake -S "$ROOT" -B "$build" -G Ninja -DCMAKE_PREFIX_PATH="$prefix"
with_tools cmake --build "$build" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(job_count)}" -- -k 0
run_ctest() { "$prefix/bin/ctest" --test-dir "$build" --parallel 4 --output-on-failure --no-tests=error "$@"; }
run_ctest -L '^unit$'
run_ctest -R '^e2e_failover_test$'
versions=$(micromamba list --prefix "$prefix" | awk '$1 ~ /^(gxx|libboost-devel|fmt|cmake)$/ { printf " %s %s", $1, $2 }')
echo "ran the unit tests and a failover with$versions"
