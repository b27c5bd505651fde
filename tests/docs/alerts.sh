#!/usr/bin/env bash
# Tests the alert rules with promtool: alerts.sh SOURCE
set -euo pipefail
PATH=$PATH:${XDG_CACHE_HOME:-$HOME/.cache}/orchestrator/servers/promtool/usr/bin
if ! command -v promtool >/dev/null; then
  echo "SKIPPED: promtool is not installed; ./dev setup --promtool installs it"
  exit 77
fi
promtool check rules "$1/docs/monitoring/alerts.yml"
promtool test rules "$1/tests/docs/alerts_test.yml"
