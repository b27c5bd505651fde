#!/usr/bin/env bash
# Uses the installed libraries with another toolchain: toolchain.sh clang|pkg_config SOURCE BUILD CXX
set -euo pipefail
way=$1 source_dir=$2 build_dir=$3 compiler=$4

need() { command -v "$1" >/dev/null || { echo "SKIPPED: $1 is not installed" && exit 77; }; }

if [[ $way == clang ]]; then
  need clang++-22
  exec bash "$source_dir/tests/consumer/run.sh" toolchain find_package "$source_dir" "$build_dir" clang++-22
fi

need pkg-config
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cmake --install "$build_dir" --prefix "$work/prefix" --component libraries >install.log
# No other package's files are needed.
PKG_CONFIG_LIBDIR=$(find "$work/prefix" -name pkgconfig)
export PKG_CONFIG_LIBDIR

read -ra flags < <(pkg-config --cflags --libs orchestrator-kvstore orchestrator-topology-discovery)
"$compiler" -std=c++23 "$source_dir/tests/consumer/toolchain/main.cpp" "${flags[@]}" -o consumer
./consumer
test -f "$(pkg-config --variable=other_compiler_source orchestrator-kvstore)"

# Each file names everything that its whole library needs, in an order that a one-pass linker accepts.
linker=()
if command -v ld.lld >/dev/null; then linker=(-fuse-ld=lld '-Wl,--warn-backrefs,--fatal-warnings'); fi
"$compiler" -x c++ -c -o empty.o - <<<'int main() {}'
for file in "$PKG_CONFIG_LIBDIR"/*.pc; do
  name=$(basename "$file" .pc)
  echo "linking $name"
  read -r library _ < <(pkg-config --libs-only-l "$name")
  read -ra flags < <(pkg-config --libs "$name")
  "$compiler" "${linker[@]}" empty.o -Wl,--whole-archive "$library" -Wl,--no-whole-archive "${flags[@]}" -o whole
done
