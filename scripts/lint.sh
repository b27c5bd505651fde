# shellcheck shell=bash
# Checks format and style; sourced by ./dev.

# list_sources REGEX: the project's own files whose names match, one a line.
list_sources() {
  (cd "$ROOT" && find . -name .git -prune -o -name node_modules -prune -o -name 'build*' -type d -prune -o -type f -print | sed 's|^\./||' | grep -E "$1" | sort)
}

lint_format() {
  local -a sources
  mapfile -t sources < <(list_sources '\.(cpp|hpp)$')
  say "format of ${#sources[@]} files (clang-format-22)"
  (cd "$ROOT" && clang-format-22 --dry-run --Werror "${sources[@]}") ||
    { complain "to correct the format: clang-format-22 -i FILE"; return 1; }
}

lint_rules() {
  say "house rules (length, names, sleeps, layers, words)"
  perl "$ROOT/tests/lint/house_rules.pl" --self-test "$ROOT/tests/lint/samples" &&
    perl "$ROOT/tests/lint/house_rules.pl" "$ROOT" &&
    perl "$ROOT/tests/lint/layers.pl" "$ROOT" && lint_words
}

# Older text keeps its words until it is rewritten.
lint_words() {
  local release=31723db3
  if ! git -C "$ROOT" cat-file -e "$release" 2>/dev/null; then
    say "the words are not checked, because the commit $release is not here"
    return 0
  fi
  git -C "$ROOT" diff --find-renames --no-ext-diff "$release" -- '*.cpp' '*.hpp' '*.md' '*.ts' '*.tsx' |
    perl "$ROOT/tests/lint/words.pl"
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

# Joins the lines "KIND FILE" whose files have the same compiler options and, except for tests, the same target. The
# longest line comes first. A file that is not compiled is left out.
group_checks() {
  jq -Rnr --arg root "$ROOT/" --slurpfile commands "$ROOT/build-dev/compile_commands.json" '
    ($commands[0] | map({key: (.file | ltrimstr($root)), value: (.command | sub(" -o tests/.*|[.]dir/.*"; ""))}) | from_entries) as $options
    | [inputs | split(" ") | select(length == 2 and $options[.[1]])] | group_by([.[0], $options[.[1]]]) | sort_by(-length)[]
    | [.[0][0], .[][1]] | join(" ")'
}

# lint_tidy [COMMIT]: all sources, or those that changes since COMMIT affect. Sources are also parsed alone, which finds
# a missing include that the unity build hides. With COMMIT, that is limited, so that a wide change fits into CI.
lint_tidy() {
  local checks
  install_packages "${BUILD_PACKAGES[@]}" "${TIDY_PACKAGES[@]}"
  (cd "$ROOT" && build dev build.ninja) || return 1
  if [[ -z $1 ]]; then
    checks=$(list_sources '\.cpp$' | sed 's/.*/tidy &\nsyntax &/')
  else
    checks=$(cd "$ROOT" && scripts/affected_sources.pl "$1" 40) ||
      { complain "$1 is no commit here; a shallow clone needs: git fetch --unshallow"; return 1; }
  fi
  say "clang-tidy-22 on $(grep -c ^tidy <<<"$checks") files, and the includes of $(grep -c ^syntax <<<"$checks")"
  mkdir -p "$CACHE_DIR/tidy"
  (cd "$ROOT" && group_checks <<<"$checks" | xargs -r -L 1 -P "$(job_count)" scripts/tidy_unit.sh build-dev "$CACHE_DIR/tidy")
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
