#!/usr/bin/env bash
# sources.sh SOURCES COPY: checks types, style and unit tests of the web interface in a copy, and that the built files in
# the tree are what its sources give.
set -euo pipefail

sources=$1
copy=$2

# The copy is emptied first.
if [[ $(realpath -m "$sources")/ == "$(realpath -m "$copy/" | sed 's,/$,,')"/* ]]; then
  printf '%s contains the sources; name another directory for the copy\n' "$copy" >&2
  exit 2
fi

skip() {
  printf 'SKIPPED: %s\n' "$1"
  exit 77
}

node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null || skip 'Node.js 26 is not installed'
command -v npm >/dev/null || skip 'npm is not installed'
mkdir -p "$copy"
find "$copy" -mindepth 1 -maxdepth 1 ! -name node_modules -exec rm -rf {} +
tar -C "$sources" --exclude=./node_modules --exclude=./dist -cf - . | tar -C "$copy" -xf -
cd "$copy"
if ! cmp -s package-lock.json node_modules/installed-lock.json; then
  npm ci --no-audit --no-fund >install.log 2>&1 || skip "npm cannot install the packages: $(grep -m 1 'npm error' install.log)"
  cp package-lock.json node_modules/installed-lock.json
fi
npm run check
npm run build
packed=$(find dist -type f -exec gzip -9c {} + | wc -c)
((packed <= 150000)) || {
  printf 'the built files take %d bytes with gzip; the limit is 150,000\n' "$packed" >&2
  exit 1
}
diff -r "$sources/dist" dist || {
  printf 'liborchestrator/src/web/dist is not what the sources give: run npm run build there and commit it\n' >&2
  exit 1
}
