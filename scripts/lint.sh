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

# lint_tidy [COMMIT]: all sources, or those that differ from COMMIT, with their headers. They are taken as the release
# build compiles them, a library at a time, because nearly all the time goes into the headers of Boost.
lint_tidy() {
  local wanted=$ROOT/build/dev-tidy-sources.txt sources
  install_packages "${BUILD_PACKAGES[@]}" "${TIDY_PACKAGES[@]}"
  (cd "$ROOT" && build release build.ninja) || return 1
  if [[ -z $1 ]]; then
    sources=$(list_sources '\.cpp$')
  else
    sources=$(cd "$ROOT" && git diff --name-only --diff-filter=d "$1" -- '*.cpp' && git ls-files -o --exclude-standard '*.cpp') ||
      { complain "$1 is no commit here; a shallow clone needs: git fetch --unshallow"; return 1; }
  fi
  awk -v root="$ROOT" 'NF { print root "/" $0 }' <<<"$sources" >"$wanted"
  say "clang-tidy-19 on $(wc -l <"$wanted") files; seconds for each that has changed since it was clean"
  mkdir -p "$CACHE_DIR/tidy"
  (cd "$ROOT" && jq -r 'map(.file) | unique[]' build/compile_commands.json |
    xargs -d '\n' -n 1 -P "$(job_count)" scripts/tidy_unit.sh build "$wanted" "$CACHE_DIR/tidy")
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
