#!/usr/bin/env bash
# Runs seeds that cover every pair of choices: cover_pairs.sh PROGRAM LOG_FOLDER
# DEPLOYMENTS_FIRST selects another set of seeds, DEPLOYMENTS_FROM continues at a seed, and DEPLOYMENTS_JOBS of them
# run at a time.
set -euo pipefail
program=$1 logs=$2
mkdir -p "$logs"

run_seed() {
  local status=0
  "$program" --seed "$1" --logs "$logs/$1" >"$logs/$1.log" 2>&1 || status=$?
  grep -E '^(NEW|KNOWN|  because|ERROR|SKIPPED|ran)' "$logs/$1.log"
  ((status == 0)) || { echo "seed $1 has failed; its commands are in $logs/$1.log" && return 1; }
}

export program logs
export -f run_seed
# shellcheck disable=SC2016 # the inner shell expands it
"$program" --cover --seed "${DEPLOYMENTS_FIRST:-1}" | awk -v from="${DEPLOYMENTS_FROM:-0}" '$1 >= from' |
  xargs --max-args 1 --max-procs "${DEPLOYMENTS_JOBS:-2}" bash -c 'run_seed "$0"'
