#!/usr/bin/env bash
# affected_sources.sh COMMIT: lists the checks that the changes since COMMIT require. Run it from the root of the checkout.
#   tidy FILE     the source has changed, or it is the one through which a changed header is checked
#   syntax FILE   the source uses a header that has lost an include, so it may no longer compile alone
set -euo pipefail

# list_includers HEADER…: the files with an include whose whole path is the end of the path of one of the headers.
list_includers() {
  local path
  for path; do
    while printf '#include "%s"\n#include <%s>\n' "$path" "$path" && [[ $path == */* ]]; do path=${path#*/}; done
  done | { git grep --untracked -lF -f - -- '*.[ch]pp' || true; }
}

# list_users HEADER…: the sources that include one of the headers; those that include it directly come first.
list_users() {
  local -A seen=()
  local -a headers=("$@") includers
  local file
  while ((${#headers[@]} > 0)); do
    mapfile -t includers < <(list_includers "${headers[@]}")
    headers=()
    for file in "${includers[@]}"; do
      [[ -z ${seen[$file]:-} ]] || continue
      seen[$file]=1
      if [[ $file == *.hpp ]]; then headers+=("$file"); else printf '%s\n' "$file"; fi
    done
  done
}

changed=$(git diff --name-only --diff-filter=d "$1" -- '*.[ch]pp' && git ls-files -o --exclude-standard '*.[ch]pp')
tidy=$(sed -n '/\.cpp$/p' <<<"$changed")
thinner=()
for file in $changed; do
  [[ $file == *.hpp ]] || continue
  users=$(list_users "$file")
  if [[ -e ${file%.hpp}.cpp ]]; then
    tidy+=$'\n'${file%.hpp}.cpp
  elif ! grep -qxF "$tidy" <<<"$users"; then
    tidy+=$'\n'${users%%$'\n'*}
  fi
  if [[ $(git diff "$1" -- "$file") == *$'\n-#include'* ]]; then thinner+=("$file"); fi
done
sort -u <<<"$tidy" | sed -n 's/^./tidy &/p'
comm -23 <(list_users "${thinner[@]}" | sort) <(sort <<<"$tidy") | sed 's/^/syntax /'
