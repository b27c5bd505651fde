# shellcheck shell=bash
# Checks format and style; sourced by ./dev.

# list_sources REGEX: the project's own files whose names match, one a line.
list_sources() {
  (cd "$ROOT" && find . -name .git -prune -o -name node_modules -prune -o -name 'build*' -type d -prune -o -type f -print | sed 's|^\./||' | grep -E "$1" | sort)
}

lint_format() {
  local -a sources
  mapfile -t sources < <(list_sources '\.(cpp|hpp)$')
  say "format of ${#sources[@]} files (clang-format-19)"
  (cd "$ROOT" && clang-format-19 --dry-run --Werror "${sources[@]}") ||
    { complain "to correct the format: clang-format-19 -i FILE"; return 1; }
}

lint_rules() {
  say "house rules (coroutines, length, names, sleeps, layers)"
  perl "$ROOT/tests/lint/house_rules.pl" --self-test "$ROOT/tests/lint/samples" &&
    perl "$ROOT/tests/lint/house_rules.pl" "$ROOT" &&
    perl "$ROOT/tests/lint/layers.pl" "$ROOT"
}

lint_shell() {
  if ! have shellcheck; then
    say "shellcheck is not there; the shell scripts are not checked (apt-get install shellcheck)"
    return 0
  fi
  local -a scripts
  mapfile -t scripts < <(cd "$ROOT" && { list_sources '\.sh$'; printf '%s\n' dev .ci/run; })
  say "shell scripts (shellcheck)"
  # Each part is read by itself: what another part uses or calls looks unused.
  (cd "$ROOT" && shellcheck --external-sources --exclude=SC2034,SC2317 "${scripts[@]}")
}

# list_includers HEADER…: the files that include one of them, also through other headers. Only file names are compared.
list_includers() {
  local names found='' before=none
  (($# > 0)) || return 0
  while [[ $found != "$before" ]]; do
    before=$found
    names=$(printf '%s\n' "$@" "$found" | sed -n 's|.*/\(.*\)\.hpp$|\1|p' | sort -u | paste -sd '|')
    found=$(git -C "$ROOT" grep -lE "^#include [\"<](.*/)?($names)\.hpp" -- '*.cpp' '*.hpp' || true)
  done
  printf '%s\n' "$found"
}

# list_changed_sources COMMIT: the sources that differ from it, the source beside each header that does, and the users of
# each header that has lost an include.
list_changed_sources() {
  local changed file
  local -a thinner=()
  changed=$(git -C "$ROOT" diff --name-only --diff-filter=d "$1" -- '*.[ch]pp' &&
    git -C "$ROOT" ls-files -o --exclude-standard '*.[ch]pp') || return 1
  for file in $changed; do
    if [[ $file == *.hpp && $(git -C "$ROOT" diff "$1" -- "$file") == *$'\n-#include'* ]]; then thinner+=("$file"); fi
  done
  { printf '%s\n' "${changed//.hpp/.cpp}" && list_includers "${thinner[@]}"; } | sed -n '/\.cpp$/p' | sort -u
}

# lint_tidy [COMMIT]: all sources, or those that have changed since COMMIT. Each is compiled alone, as a project that takes
# the sources in does, so this also finds a missing include that the unity build hides.
lint_tidy() {
  local sources
  install_packages "${BUILD_PACKAGES[@]}" "${TIDY_PACKAGES[@]}"
  (cd "$ROOT" && build dev build.ninja) || return 1
  if [[ -z $1 ]]; then
    sources=$(list_sources '\.cpp$')
  else
    sources=$(list_changed_sources "$1") ||
      { complain "$1 is no commit here; a shallow clone needs: git fetch --unshallow"; return 1; }
  fi
  say "clang-tidy-19 on up to $(wc -w <<<"$sources") files; seconds for each that has changed since it was clean"
  mkdir -p "$CACHE_DIR/tidy"
  (cd "$ROOT" && xargs -r -n 1 -P "$(job_count)" scripts/tidy_unit.sh build-dev "$CACHE_DIR/tidy" <<<"$sources")
}

# lint [--tidy [COMMIT]]
lint() {
  local tidy=0 failed=0 started
  case ${1:-} in
    '') ;;
    --tidy) tidy=1 ;;
    *) usage_error "lint does not know $1" ;;
  esac
  started=$(now)
  install_packages "${LINT_PACKAGES[@]}"
  lint_format || failed=1
  lint_rules || failed=1
  lint_shell || failed=1
  if ((tidy)); then lint_tidy "${2:-}" || failed=1; fi
  ((failed == 0)) || die "lint failed"
  say "lint passed ($(seconds_since "$started"))"
}
