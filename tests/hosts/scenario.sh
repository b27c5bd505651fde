# shellcheck shell=bash
# Runs scenarios, and judges them by what the client and the operator see.
# shellcheck disable=SC2154 # source_dir, work and logs, of run.sh; servers and SCENARIOS, of the site

acknowledged=$work/acknowledged
pauses=$work/pauses

# status_column NAME: of the cluster's row in the output of status.
status_column() {
  { client status shop || true; } | awk -F '  +' -v name="$1" '
    $1 == "CLUSTER" { for (i = 1; i <= NF; ++i) if ($i == name) column = i }
    $1 == "shop" { sub(/:3306$/, "", $column); print $column }'
}

master() { status_column MASTER; }

leader() { client raft-leader-hostname; }

a_replica() { printf '%s\n' "${servers[@]}" | grep -vxF -m 1 "$(master)"; }

can_fail_over() { [[ $(status_column FAILOVER) == yes ]] || { client status shop && false; }; }

# The exit status of status is 0 only if neither the group nor the cluster has a warning.
is_healthy() { client status shop && can_fail_over && [[ $(status_column SERVERS) == "${#servers[@]}" ]]; }

has_written_since() { tail -n 1 "$acknowledged" | awk -v time="$1" '$1 > time { found = 1 } END { exit !found }'; }

await_writes() { await has_written_since "$EPOCHREALTIME"; }

# has_rows SERVER FILE
has_rows() {
  local rows missing
  rows=$(sql "$1" 'SELECT id FROM shop.orders') || return
  missing=$(sort <<<"$rows" | comm -23 "$2" -)
  [[ -z $missing ]] || { echo "$1 lacks acknowledged rows: $missing" && false; }
}

check_rows() {
  local server
  cut -d' ' -f2 "$acknowledged" | sort >"$work/rows"
  for server in "${servers[@]}"; do await has_rows "$server" "$work/rows"; done
}

# longest_pause TIME: in seconds, between two acknowledged rows since then.
longest_pause() {
  awk -v start="$1" '$1 > start && $1 - last > longest { longest = $1 - last } { last = $1 } END { print longest }' \
    "$acknowledged"
}

# Each scenario calls this directly before its fault.
begin() {
  await is_healthy
  await_writes
  began=$EPOCHREALTIME
  echo "$SECONDS s: FAILOVER yes; the master is $(master), its successor $(status_column SUCCESSOR), the leader $(leader)"
}

needs_rebuild() { [[ $(client status shop) == *"orchestrator-client rebuild $1"* ]]; }

has_rejoined_or_diverged() { is_healthy || needs_rebuild "$1"; }

# Clients must write again while the host is off. If its server has logged a commit that no replica received, the
# operator then rebuilds the server, as status advises.
lose_host() {
  cut_power "$1"
  await_writes
  boot "$1"
  await has_rejoined_or_diverged "$1"
  if needs_rebuild "$1"; then
    client rebuild "$1" >/dev/null
    commands="rebuild $1"
  fi
}

run_scenario() {
  local began commands=none
  echo "$SECONDS s: $1"
  "$1"
  await_writes
  await is_healthy
  await_writes
  check_rows
  printf '%-42s %7.2f s  %-6s  %s\n' "$1" "$(longest_pause "$began")" "$(master)" "$commands" >>"$pauses"
}

report() {
  local status=$?
  printf '\n%-42s %9s  %-6s  %s\n' SCENARIO PAUSE MASTER "OPERATOR'S COMMANDS"
  cat "$pauses"
  save_journals "$logs"
  ((status == 0)) && return
  client status || true
  echo "The journals of the hosts are in $logs."
}

start_writer() { on app bash <"$source_dir/tests/hosts/writer.sh" >"$acknowledged" 2>>"$work/app/console" & }

run_scenarios() {
  local scenario
  for scenario in "${SCENARIOS[@]}"; do
    [[ ! $scenario =~ ${HOSTS_SCENARIOS:-.} ]] || run_scenario "$scenario"
  done
  [[ -s $pauses ]] || fail 'HOSTS_SCENARIOS selects no scenario'
  echo "ran $(wc -l <"$pauses") scenarios on hosts; each of ${#servers[@]} servers has all $(wc -l <"$work/rows") acknowledged rows"
}

: >"$pauses"
