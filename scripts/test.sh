# shellcheck shell=bash
# Runs the tests and says which were skipped and why; sourced by ./dev.

# list_skipped OUTPUT LOG: prints "test<tab>reason" for each test that ctest's output shows as skipped, once for each
# reason; a reason is what the test printed after "SKIPPED: ", from ctest's log of its last run.
list_skipped() {
  awk '
    FNR == 1 { ++part }
    part == 1 && /^[0-9]+\/[0-9]+ Test: / { name = $3 }
    part == 1 && /^SKIPPED: / && !seen[name, $0]++ { lines[name] = lines[name] name "\t" substr($0, 10) "\n" }
    part == 2 && match($0, /Test +#[0-9]+: [^ ]+ .*\*\*\*(Skipped|Not Run)/) {
      split(substr($0, RSTART), word, /[ #:]+/)
      printf "%s", (word[3] in lines ? lines[word[3]] : word[3] "\tno reason given\n")
    }
  ' "$2" "$1"
}

# list_slowest OUTPUT: the 20 tests that took longest, from ctest's output.
list_slowest() {
  sed -nE 's/^ *[0-9]+\/[0-9]+ Test +#[0-9]+: ([^ ]+) .* ([0-9]+[.][0-9]+) sec$/\2 \1/p' "$1" | LC_ALL=C sort -rn |
    LC_ALL=C awk 'NR <= 20 { printf "%8.1f s  %s\n", $1, $2 }'
}

# use_memory_for_servers: a test server starts twice as fast when it does not wait for a disk.
use_memory_for_servers() {
  local free_kib
  [[ -z ${TMPDIR:-} && -w /dev/shm && $(findmnt --noheadings --output OPTIONS /dev/shm) != *noexec* ]] || return 0
  free_kib=$(df --output=avail /dev/shm | tail -n 1)
  ((free_kib < 6 * 1024 * 1024)) || export TMPDIR=/dev/shm
}

# run_tests [--preset P] [--target T] [--allow-skip REGEX] [ctest arguments]
# With --allow-skip a skipped test is a failure unless its reason matches.
run_tests() {
  local preset=release allowed='' strict=0 status=0 directory line name reason wrong=0
  local -a targets=()
  while (($# > 0)); do
    case $1 in
      --preset) preset=${2:?--preset wants a name} && shift 2 ;;
      --target) targets+=("${2:?--target wants a name}") && shift 2 ;;
      --allow-skip) strict=1 allowed=${2:?--allow-skip wants a regular expression} && shift 2 ;;
      *) break ;;
    esac
  done
  setup
  install_packages "${TEST_PACKAGES[@]}"
  # The servers arrive while the compiler works.
  fetch_servers "${ALL_SERVERS[@]}" &
  local fetching=$!
  # shellcheck disable=SC2064 # the process of now
  trap "kill $fetching 2>/dev/null || true" EXIT
  (cd "$ROOT" && build "$preset" "${targets[@]}")
  wait "$fetching"
  trap - EXIT
  directory=$(build_directory "$preset")
  local output="$directory/dev-test.log"
  say "testing"
  use_memory_for_servers
  # Two tests that count as two jobs and one that waits; see tests/schedule.cmake.
  ctest --test-dir "$directory" --parallel 5 --output-on-failure --no-tests=error "$@" 2>&1 </dev/null |
    tee "$output" || status=$?
  say "the slowest tests:"
  list_slowest "$output"
  local -a skipped
  mapfile -t skipped < <(list_skipped "$output" "$directory/Testing/Temporary/LastTest.log")
  for line in "${skipped[@]}"; do
    IFS=$'\t' read -r name reason <<<"$line"
    say "skipped: $name: $reason"
    if ((strict)) && [[ ! $reason =~ $allowed ]]; then
      complain "$name must not be skipped here"
      wrong=1
    fi
  done
  # Again as the last word, where people look.
  grep -E 'tests passed|^Total Test time' "$output" || true
  ((wrong == 0)) || return 1
  return "$status"
}
