#!/usr/bin/env bash
# tidy_unit.sh BUILD CACHE tidy|syntax FILE: checks one source, if BUILD compiles it; run it from the root of the checkout.
# CACHE remembers which contents were clean.
set -euo pipefail
build=$1 cache=$2 kind=$3 file=$PWD/$4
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

check=(clang-tidy-19 --quiet --config-file=.clang-tidy)
if [[ $kind == syntax ]]; then
  check=(clang-check-19) stamp+=.syntax
  [[ -e $stamp ]] && exit 0
fi
if ! "${check[@]}" -p "$work" --extra-arg=-w "$file" >"$work/findings" 2>&1; then
  cat "$work/findings"
  exit 1
fi
touch "$stamp"
