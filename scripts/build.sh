# shellcheck shell=bash
# Configures and builds; sourced by ./dev.

# build_directory PRESET: where a preset builds.
build_directory() {
  case $1 in
    release) printf '%s/build' "$ROOT" ;;
    *) printf '%s/build-%s' "$ROOT" "$1" ;;
  esac
}

# job_count: processors, or fewer where memory is short; one compiler takes up to 2 GB.
job_count() {
  local processors memory
  processors=$(nproc)
  memory=$(awk '$1 == "MemAvailable:" { print int($2 / 2097152) }' /proc/meminfo)
  ((memory < 1)) && memory=1
  printf '%d' $((memory < processors ? memory : processors))
}

# show_ninja_progress LOG: copies ninja's lines to LOG and prints a line now and then.
show_ninja_progress() {
  local line last=0 at
  while IFS= read -r line; do
    printf '%s\n' "$line" >>"$1"
    [[ $line =~ ^@([0-9]+)/([0-9]+)@ ]] || continue
    at=$(now)
    if ((at - last > 5000000 || BASH_REMATCH[1] == BASH_REMATCH[2])); then
      say "building (${BASH_REMATCH[1]}/${BASH_REMATCH[2]})"
      last=$at
    fi
  done
}

# configure PRESET: runs CMake if the options have changed. After other changes, ninja runs it.
configure() {
  local preset=$1 directory wanted compiler=clang++-22
  local -a options=() fresh=()
  directory=$(build_directory "$preset")
  case $preset in tsan | fuzz) install_packages "${CLANG_PACKAGES[@]}" ;; esac
  if [[ $preset == quick ]]; then
    have "$compiler" || compiler=g++ options+=(-DCMAKE_CXX_COMPILER=g++ -DORCHESTRATOR_PRECOMPILE=OFF)
    # When the compiler changes, CMake empties its cache and forgets the preset.
    grep -qs "^CMAKE_CXX_COMPILER:.*[=/]$compiler\$" "$directory/CMakeCache.txt" || fresh=(--fresh)
  fi
  # A new warning of an untested compiler must not stop the build.
  [[ $DISTRIBUTION == bookworm ]] || options+=(-DORCHESTRATOR_WARNINGS_AS_ERRORS=OFF)
  # CMake also looks for optional packages, and reads this variable.
  wanted="${options[*]} ${RAFT_CONFORMANCE_DIR:-} $({ cat "$ROOT/CMakePresets.json" /var/lib/dpkg/status 2>/dev/null || true; } | cksum)"
  [[ -e $directory/build.ninja && $(cat "$directory/dev-options" 2>/dev/null) == "$wanted" ]] && return 0
  check_toolchain
  run_logged "$directory/dev-configure.log" cmake -S "$ROOT" --preset "$preset" "${fresh[@]}" "${options[@]}" ||
    die "the configuration failed; if something is missing: ./dev setup"
  printf '%s\n' "$wanted" >"$directory/dev-options"
}

# build PRESET [TARGET…]
build() {
  local preset=$1 directory started log
  shift
  directory=$(build_directory "$preset")
  log="$directory/dev-build.log"
  started=$(now)
  configure "$preset"
  : >"$log"
  if ! NINJA_STATUS='@%f/%t@ ' ninja -C "$directory" -j "$(job_count)" "$@" 2>&1 </dev/null | show_ninja_progress "$log"; then
    complain "the build failed; from $log:"
    grep -A 25 -m 3 -E '^FAILED:|error:|^ninja: error' "$log" | tail -n 60 | sed 's/^/    /' >&2
    exit 1
  fi
  say "built $preset in ${directory#"$ROOT"/} ($(seconds_since "$started"))"
}

# build_and_fetch 'SERVER…' PRESET [TARGET…]: the servers are downloaded while the compiler works.
build_and_fetch() {
  local -a servers
  read -ra servers <<<"$1"
  fetch_servers "${servers[@]}" > >(grep --line-buffered -v ' is there: ') &
  local fetching=$!
  # shellcheck disable=SC2064 # the variable is local
  trap "kill $fetching 2>/dev/null || true" EXIT
  (cd "$ROOT" && build "${@:2}")
  wait "$fetching"
  trap - EXIT
}

build_command() {
  local preset=${1:-release}
  (($# > 0)) && shift
  setup_for "$preset"
  (cd "$ROOT" && build "$preset" "$@")
  say "programs: ${ROOT}/$(basename "$(build_directory "$preset")")/bin"
}

clean() {
  local directory
  for directory in "$ROOT"/build "$ROOT"/build-*; do
    [[ -d $directory ]] || continue
    say "removing ${directory#"$ROOT"/}"
    rm -rf -- "$directory"
  done
  if [[ ${1:-} == --cache ]]; then
    say "removing $CACHE_DIR"
    rm -rf -- "$CACHE_DIR"
  elif (($# > 0)); then
    usage_error "clean does not know $1"
  fi
}

# build_bench_peer: builds the member of hashicorp/raft that consensus_bench compares with; without its packages says why
# it is not there, and the benchmark shows our own figures alone.
build_bench_peer() {
  local program="$ROOT/build/bench/consensus/hashicorp_raft" sources="$ROOT/tests/bench/consensus/peer"
  if ! (install_packages "${BENCH_PACKAGES[@]}"); then
    complain "consensus_bench runs without hashicorp/raft, because its packages cannot be installed: ${BENCH_PACKAGES[*]}"
    return 0
  fi
  # Debian's Go packages are sources below GOPATH, without modules.
  (cd "$sources" && GO111MODULE=off GOPATH=/usr/share/gocode GOFLAGS='' GOCACHE="$CACHE_DIR/go-build" \
    run_logged "$ROOT/build/dev-go-build.log" go build -o "$program" .) ||
    complain "consensus_bench runs without hashicorp/raft, because it does not compile"
}

# bench_figures [--hosts FILE] [TABLE…]: measures the tables of docs/reference/figures.md, and rewrites them.
bench_figures() {
  local -a targets=(orchestrator)
  if [[ $# != 2 || $1 != --hosts ]]; then
    export TMPDIR=${TMPDIR:-/var/tmp} ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
    [[ $(stat --file-system --format %T "$TMPDIR") != tmpfs ]] ||
      die "$TMPDIR is in memory, and the figures need the state on disk; set TMPDIR to a directory on a disk"
    setup --mysql "$ORCHESTRATOR_SANDBOX_MYSQL" --consul
    install_packages iproute2 sysbench
    targets+=({command,failover,fleet,group,takeover}_bench)
  fi
  (cd "$ROOT" && build release "${targets[@]}")
  perl "$ROOT/tests/bench/figures.pl" "$ROOT" "$ROOT/build" "$@"
}

# bench [NAME [ARGUMENT…]]: builds the benchmark programs, which nothing else needs, then runs them one after the other.
bench() {
  local program name=${1:-}
  local -a programs
  (($# > 0)) && shift
  if [[ $name == --figures ]]; then
    bench_figures "$@"
    return
  fi
  setup --mysql --consul --etcd
  install_packages iproute2 sysbench zookeeper
  (cd "$ROOT" && build release build.ninja)
  mapfile -t programs < <(ninja -C "$ROOT/build" -t targets all | sed -n 's#^\(bench/[^/:]*\): CXX_EXECUTABLE.*#\1#p' |
    grep -F -- "$name" || true)
  ((${#programs[@]} > 0)) || die "no benchmark${name:+ has a name like $name}"
  (cd "$ROOT" && build release "${programs[@]}")
  for program in "${programs[@]}"; do
    [[ $program == */consensus_bench ]] && build_bench_peer
    say "$program"
    "$ROOT/build/$program" "$@"
  done
}
