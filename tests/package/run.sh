#!/usr/bin/env bash
# Makes Debian packages of what has been built, installs and tries them: run.sh SOURCE BUILD [here]
# In a copy of this machine's root, or with "here" on this machine, from which they are removed again.
set -euo pipefail
ROOT=$1 build=$2 place=${3:-}
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
# shellcheck source=scripts/say.sh
source "$ROOT/scripts/say.sh"
# shellcheck source=scripts/package.sh
source "$ROOT/scripts/package.sh"

if ! have dh; then
  echo "SKIPPED: debhelper is not installed; ./dev package installs it"
  exit 77
fi
export DPKG_DEB_COMPRESSOR_LEVEL=1
make_packages "$build" "$directory/packages"
cp "$build/bin/orchestrator-sandbox" "$ROOT"/tests/package/{start_unit.pl,checks.sh,installed.sh,succession.sh} "$directory/packages/"
alone=("$ROOT/tests/package/in_private_root.sh" "$ROOT")
if [[ $place == here ]]; then
  alone=()
else
  "${alone[@]}" env IN_PRIVATE_ROOT=yes "$directory/packages/succession.sh" "$directory/packages"
fi
"${alone[@]}" "$directory/packages/installed.sh" "$directory/packages"
