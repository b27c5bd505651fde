#!/usr/bin/env bash
# tidy_unit.sh BUILD CACHE FILE: clang-tidy on one source, if BUILD compiles it; run it from the root of the checkout.
# CACHE remembers which contents were clean.
set -euo pipefail
build=$1 cache=$2 file=$PWD/$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A file that is compiled for several programs is checked once.
jq --arg file "$file" 'map(select(.file == $file))[-1:]' "$build/compile_commands.json" >"$work/compile_commands.json"
command=$(jq -r '.[].command | sub(" -o [^ ]+"; "")' "$work/compile_commands.json")
[[ -n $command ]] || exit 0
contents=$(bash -c "$command -MM -MT ''" | sed 's/^://; s/\\$//' | xargs cat .clang-tidy && clang-tidy-19 --version)
contents+=$command
stamp=$cache/$(printf '%s\n' "$contents" | sed "s|$PWD||g" | sha256sum | cut -d ' ' -f 1)
[[ -e $stamp ]] && exit 0

if ! clang-tidy-19 -p "$work" --quiet --config-file=.clang-tidy --extra-arg=-w "$file" >"$work/findings" 2>&1; then
  cat "$work/findings"
  exit 1
fi
touch "$stamp"
