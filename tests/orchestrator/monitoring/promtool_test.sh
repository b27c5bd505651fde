#!/usr/bin/env bash
# Has promtool check the alert rules, and run the tests of each. Usage: promtool_test.sh SOURCE_FOLDER
set -euo pipefail

PATH=$PATH:${XDG_CACHE_HOME:-$HOME/.cache}/orchestrator/servers/promtool/usr/bin
if ! command -v promtool >/dev/null; then
  echo "SKIPPED: promtool is not there; ./dev setup --promtool"
  exit 77
fi
rules=$1/docs/monitoring/alerts.yml
tests=("$1"/tests/orchestrator/monitoring/*_test.yml)
promtool check rules "$rules"

while read -r alert; do
  grep -qE "alertname(: $alert\$|=\"$alert\")" "${tests[@]}" || { echo "$alert has no test in ${tests[*]}"; exit 1; }
done < <(sed -n 's/^ *- alert: //p' "$rules")

# The tests name their rules by a path beside them.
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cp "$rules" "${tests[@]}" "$folder"
promtool test rules "$folder"/*_test.yml
