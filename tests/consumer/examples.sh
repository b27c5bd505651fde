#!/usr/bin/env bash
# Builds examples outside the checkout, and has TEST run them against real servers:
#   examples.sh find_package|git TEST SOURCE BUILD CXX [SANITIZE]
set -euo pipefail
way=$1 test_program=$2 source_dir=$3 build_dir=$4 compiler=$5 sanitize=${6:-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$source_dir"/tests/consumer/examples/CMakeLists.txt "$source_dir"/examples/{embed_node,list_lagging_replicas,rolling_patch,take_over,watch_clusters}.cpp \
  "$source_dir"/examples/schema_change_gate{.hpp,_test.cpp} "$work"
arguments=(-G Ninja -S "$work" -B "$work/build" -DCMAKE_CXX_COMPILER="$compiler")
if [[ -n $sanitize ]]; then
  arguments+=(-DCMAKE_CXX_FLAGS="-fsanitize=$sanitize" -DORCHESTRATOR_SANITIZE="$sanitize")
fi
if [[ $way == git ]]; then
  commit=$(git -C "$source_dir" rev-parse HEAD) || { echo "SKIPPED: the sources are not a git checkout" && exit 77; }
  # The libraries need neither of the programs' packages.
  arguments+=(-DORCHESTRATOR_URL="file://$source_dir" -DORCHESTRATOR_COMMIT="$commit"
    -DCMAKE_DISABLE_FIND_PACKAGE_spdlog=ON)
else
  cmake --install "$build_dir" --prefix "$work/prefix" --component libraries >"$work/install.log"
  arguments+=(-DCMAKE_PREFIX_PATH="$work/prefix")
fi
cmake "${arguments[@]}"
cmake --build "$work/build" --parallel 2 --target embed_node list_lagging_replicas rolling_patch take_over watch_clusters \
  schema_change_gate_test
"$work/build/schema_change_gate_test"
EXAMPLE_PROGRAMS=$work/build "$test_program"
