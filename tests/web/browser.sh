#!/usr/bin/env bash
# browser.sh COPY PROGRAMS: the web interface in a real browser, served by the real server over a sandbox. With
# ORCHESTRATOR_SCREENSHOTS=DIRECTORY it leaves a picture of each page there.
set -euo pipefail

skip() {
  printf 'SKIPPED: %s\n' "$1"
  exit 77
}

node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null || skip 'Node.js 26 is not installed'
command -v npm >/dev/null || skip 'npm is not installed'
command -v chromium >/dev/null || skip 'Chromium is not installed'
command -v consul >/dev/null || [[ -x ${XDG_CACHE_HOME:-$HOME/.cache}/orchestrator/servers/consul/usr/bin/consul ]] ||
  skip 'Consul is not there: ./dev setup --consul'
[[ -d $1/node_modules/playwright-core ]] || skip 'npm has not installed the packages (web_sources_test)'
cd "$1"
# Each test depends on the one before it, so only the first failure matters. It is printed before the servers' log.
: >servers.log
NO_COLOR=1 ORCHESTRATOR_PROGRAMS=$2 ORCHESTRATOR_SERVER_LOG=servers.log npm run --silent check:pages -- --bail=1 --reporter=dot || {
  printf 'The end of %s/servers.log:\n' "$1"
  tail -n 100 servers.log
  exit 1
}
