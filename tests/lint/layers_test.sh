#!/usr/bin/env bash
# Checks that layers.pl reports each kind of violation, and nothing else.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# source_file FILE [HEADER]
source_file() {
  mkdir -p "$work/${1%/*}"
  echo "#include \"${2:-string}\"" >"$work/$1"
}

source_file libtopology/src/core/private.hpp
source_file libtopology/include/topology/public.hpp core/private.hpp
source_file apps/orchestrator/main.cpp api/routes.hpp
source_file libkvstore/src/sideways.cpp topology/public.hpp
source_file liborchestrator/src/api/routes.hpp topology/public.hpp
source_file liborchestrator/src/leader/peer.cpp api/routes.hpp
source_file liborchestrator/src/node/allowed.cpp api/routes.hpp
source_file liborchestrator/src/node/prying.cpp core/private.hpp
source_file liborchestrator/src/recovery/upward.cpp ../api/routes.hpp
source_file liborchestrator/src/unlisted/new.cpp

if perl "$(dirname "$0")/layers.pl" "$work" >"$work/output"; then exit 1; fi
diff - "$work/output" <<'EXPECTED'
apps/orchestrator/main.cpp:1: [layers] liborchestrator/src/api/routes.hpp is private
libkvstore/src/sideways.cpp:1: [layers] libkvstore must not use libtopology
liborchestrator/src/leader/peer.cpp:1: [layers] api is not below leader
liborchestrator/src/node/prying.cpp:1: [layers] libtopology/src/core/private.hpp is private
liborchestrator/src/recovery/upward.cpp:1: [layers] api is not below recovery
liborchestrator/src/unlisted/new.cpp:1: [layers] its folder is missing from tests/lint/layers.pl
libtopology/include/topology/public.hpp:1: [layers] core is not below include
10 files checked, 7 violations
EXPECTED
