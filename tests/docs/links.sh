#!/usr/bin/env bash
# Every link to or from the documentation leads to a file, and to the heading or function that it names: links.sh SOURCE
set -euo pipefail
cd "$1"
broken=0

# The anchors of a page's headings, as GitHub makes them.
anchors() {
  sed -nE 's/^#+ //p' "$1" | tr '[:upper:] ' '[:lower:]-' | LC_ALL=C tr -cd 'a-z0-9_\n-'
}

report() {
  echo "$1: $2 does not exist"
  broken=1
}

# check ORIGIN PATH[#ANCHOR]
check() {
  local file=${2%%#*}
  if [[ ! -e $file ]] || { [[ $2 == *'.md#'* ]] && ! grep -qxF -- "${2#*#}" <<<"$(anchors "$file")"; }; then
    report "$1" "$2"
  fi
}

# shellcheck disable=SC2016 # the backquotes are Markdown's
while IFS= read -r page; do
  while IFS= read -r link; do
    case $link in
      http://* | https://*) ;;
      '#'*) check "$page" "$page$link" ;;
      *) check "$page" "${page%/*}/$link" ;;
    esac
  done < <(sed '/^```cpp$/,/^```$/d' "$page" | grep -oE '\]\([^)]+\)' | sed -E 's/^\]\(//; s/\)$//')
  # [`function`](file.cpp)
  while IFS='`()' read -r _ name _ file; do
    grep -qsF "$name(" "${page%/*}/$file" || report "$page" "$name in $file"
  done < <(grep -oE '\[`[A-Za-z_:]+`\]\([^)]+\.cpp\)' "$page")
done < <(find ./README.md ./CHANGELOG.md ./SECURITY.md lib*/README.md docs examples tests -name '*.md')

# The program in a library's README is a copy of an example, which the build compiles.
# shellcheck disable=SC2016 # the backquotes are Markdown's
for page in lib*/README.md; do
  example=$(grep -oE -m 1 'examples/[a-z_]+[.]cpp' "$page")
  sed -n '/^```cpp$/,/^```$/p' "$page" | sed '1d; $d' | diff - "$example" || report "$page" "a true copy of $example"
done

# The pages that today's messages and comments name.
while IFS=: read -r origin link; do
  check "$origin" "$link"
done < <(grep -rIoE --exclude-dir=node_modules 'docs/(tutorial|how-to|explanation|reference|develop)/[a-z0-9/-]+\.md(#[a-z0-9-]+)?' \
  apps lib*/ examples scripts dev docs/monitoring)
exit "$broken"
