#!/usr/bin/env bash
# Checks that no symbol of the libraries can collide with one of a user's: symbols.sh SOURCE BUILD
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cmake --install "$2" --prefix "$work" --component libraries >/dev/null

# The outermost namespace or global name of each function, variable, virtual table and type description that is defined.
# In the Itanium C++ ABI, a name is preceded by its length; "S" starts the abbreviations of std.
names=$(find "$work" -name '*.a' -exec nm --defined-only --extern-only --format=just-symbols {} + |
  perl -ne 'chomp; next if /^(DW\.ref\.|$)/;
    if (/^_Z(?:T[VISTCHW]|Thn?\d+_|Tv\w+?_\w+?_|G[VR]|Z|[PKFR]|N[rVKRO]*)*(\d+)(.*)/) { print substr($2, 0, $1), "\n" }
    elsif (!/^_Z/) { print "$_\n" }' | sort -u)
grep -qx topology <<<"$names"
foreign=$(grep -vxE 'consensus|kvstore|orchestrator|topology|boost|boost_asio_\w+|fmt|prometheus|re2|SQLite|__\w+' <<<"$names" || true)
[[ -z $foreign ]] || { printf 'FAILED: symbols outside our namespaces:\n%s\n' "$foreign" && exit 1; }
