#!/usr/bin/env bash
# Every relative link in README and docs leads to a file, and to a heading if it names one: links.sh SOURCE
set -euo pipefail
source_dir=$1
broken=0

# The anchors of a page's headings, as GitHub makes them.
anchors() {
  sed -nE 's/^#+ //p' "$1" | tr '[:upper:] ' '[:lower:]-' | LC_ALL=C tr -cd 'a-z0-9_\n-'
}

while IFS= read -r page; do
  while IFS= read -r link; do
    case $link in http://* | https://*) continue ;; esac
    target=$(dirname "$page")/${link%%#*}
    [[ $link != '#'* ]] || target=$page
    if [[ ! -e $target ]] || { [[ $link == *'#'* && $target == *.md ]] && ! grep -qxF -- "${link#*#}" <<<"$(anchors "$target")"; }; then
      echo "${page#"$source_dir"/}: $link does not exist"
      broken=1
    fi
  done < <(grep -oE '\]\([^)]+\)' "$page" | sed -E 's/^\]\(//; s/\)$//')
done < <(find "$source_dir/README.md" "$source_dir/CHANGELOG.md" "$source_dir/docs" -name '*.md')
exit "$broken"
