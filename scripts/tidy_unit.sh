#!/usr/bin/env bash
# tidy_unit.sh BUILD CACHE tidy|syntax FILE…: checks sources that BUILD compiles with the same options. Run it from the
# root of the checkout. CACHE remembers which contents were clean.
#
# clang-tidy spends most of its time on the headers of Boost, so it reads all the sources as one file. The check
# "syntax" parses each source alone, which finds a missing include.
set -euo pipefail
build=$1 cache=$2 kind=$3
shift 3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

command_of() {
  jq -r --arg file "$PWD/$1" 'map(select(.file == $file))[-1].command | sub(" -o [^ ]+"; "")' "$build/compile_commands.json"
}

stamp_of() {
  local command contents
  command=$(command_of "$1")
  contents=$(bash -c "$command -MM -MT ''" | sed 's/^://; s/\\$//' | xargs cat .clang-tidy && clang-tidy-22 --version)
  printf '%s\n' "$contents$command" | sed "s|$PWD||g" | sha256sum | cut -d ' ' -f 1
}

options=$(command_of "$1")
options=${options% -c *}

# check PATH PROGRAM…: leaves the output in $work/findings.
check() {
  jq -n --arg directory "$PWD/$build" --arg file "$1" --arg command "$options -w -c $1" \
    '[{$directory, $file, $command}]' >"$work/compile_commands.json"
  "${@:2}" -p "$work" "$1" >"$work/findings" 2>&1
}

declare -A stamps=()
pending=()
for file; do
  stamps[$file]=$cache/$(stamp_of "$file")
  [[ $kind == syntax || -e ${stamps[$file]}.tidy ]] || pending+=("$file")
done

status=0

# Files that do not compile together, as when two anonymous namespaces share a name, are checked in halves.
tidy_together() {
  local file unit=$PWD/$1
  if (($# > 1)); then
    unit=$work/all.cpp
    printf '#include "%s"\n' "${@/#/$PWD/}" >"$unit"
  fi
  if check "$unit" clang-tidy-22 --quiet --config-file=.clang-tidy; then
    for file; do touch "${stamps[$file]}.tidy"; done
    (($# > 1)) || touch "${stamps[$1]}.syntax"
  elif (($# > 1)) && grep -q clang-diagnostic-error "$work/findings"; then
    tidy_together "${@:1:$#/2}"
    tidy_together "${@:$#/2+1}"
  else
    cat "$work/findings"
    status=1
  fi
}

((${#pending[@]} == 0)) || tidy_together "${pending[@]}"
for file; do
  [[ $kind == tidy || -e ${stamps[$file]}.syntax ]] && continue
  if check "$PWD/$file" clang-check-22; then touch "${stamps[$file]}.syntax"; else cat "$work/findings" && status=1; fi
done
exit $status
