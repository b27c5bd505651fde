#!/usr/bin/env bash
# tidy_unit.sh BUILD WANTED CACHE FILE: clang-tidy on one translation unit of BUILD, from the root of the checkout, if it
# is or includes a source that the file WANTED lists. CACHE remembers which contents were clean.
set -euo pipefail
build=$1 wanted=$2 cache=$3 file=$4
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The sources of a unity build. Those of tests are copies (cmake/TestPrograms.cmake), with the same line numbers.
sed -n 's/^#include "\(.*\.cpp\)"$/\1/p' "$file" >"$work/included"
{ cat "$wanted" && sed "s|^$PWD/|$PWD/$build/isolated/|" "$wanted"; } >"$work/wanted"
grep -qxFf "$work/wanted" "$work/included" - <<<"$file" || exit 0

# Tests do not depend on each other, so those that are not wanted are left out.
unit=$file
if [[ $file == "$PWD/$build/tests/"* ]]; then
  unit=${file%.cxx}_wanted.cxx
  grep -xFf "$work/wanted" "$work/included" | sed 's/.*/#include "&"/' >"$unit"
fi

# A file that is compiled for several programs is looked at once. clang cannot read a header that g++ has precompiled.
jq --arg file "$file" --arg unit "$unit" 'map(select(.file == $file))[-1:] | map(.file = $unit |
  .command |= (sub(" -include [^ ]*cmake_pch[.]hxx"; "") | sub(" -c [^ ]+$"; " -c " + $unit)))' \
  "$build/compile_commands.json" >"$work/compile_commands.json"
command=$(jq -r '.[0].command | sub(" -o [^ ]+"; "")' "$work/compile_commands.json")
contents=$(bash -c "$command -MM -MT ''" | sed 's/^://; s/\\$//' | xargs cat .clang-tidy && clang-tidy-19 --version)
contents+=$command
stamp=$cache/$(printf '%s\n' "$contents" | sed "s|$PWD||g" | sha256sum | cut -d ' ' -f 1)
[[ -e $stamp ]] && exit 0

if ! clang-tidy-19 -p "$work" --quiet --config-file=.clang-tidy --extra-arg=-w "$unit" >"$work/findings" 2>&1; then
  cat "$work/findings"
  exit 1
fi
touch "$stamp"
