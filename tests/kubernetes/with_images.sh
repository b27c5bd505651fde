# shellcheck shell=bash
# Source it first, with the arguments SOURCE BUILD [DIRECTORY-WITH-IMAGES]. Without the last one, it makes the images
# and runs the test again with them.
if (($# == 2)); then
  set -euo pipefail
  ROOT=$1 made=$(mktemp -d)
  trap 'rm -rf "$made"' EXIT
  for part in say package image; do
    # shellcheck source=/dev/null
    source "$ROOT/scripts/$part.sh"
  done
  if ! have dh || ! have mmdebstrap || ! have umoci; then
    echo 'SKIPPED: debhelper, mmdebstrap or umoci is not installed; ./dev image installs them'
    exit 77
  fi
  make_packages "$2" "$made/packages"
  make_images "$made/packages" "$made"
  bash "$0" "$@" "$made"
  exit
fi
