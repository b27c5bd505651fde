# shellcheck shell=bash
# Regenerates the reference pages from the tables in the code; sourced by ./dev.

# Each page is written by the test that otherwise checks it: "program:test case".
DOCS_WRITERS=(
  'client_reference_page_test:the reference page*'
  'client_wire_test:The reference*'
  'configuration_test:The reference page*'
  'docs_tables_test:The reference page*'
  'recovery_decisions_test:The reference page*'
  'state_test:The reference page*'
)

# docs_api: the reference of the public headers. A warning is an error.
docs_api() {
  install_packages doxygen
  mkdir -p "$ROOT/build"
  (cd "$ROOT" && doxygen scripts/api/Doxyfile) || die "Doxygen has failed"
  say "the reference of the libraries: build/api/index.html"
}

docs() {
  local writer
  if [[ $* == --api ]]; then
    docs_api
    return
  fi
  (($# == 0)) || usage_error "docs takes only --api"
  setup
  (cd "$ROOT" && build release "${DOCS_WRITERS[@]%%:*}")
  for writer in "${DOCS_WRITERS[@]}"; do
    ORCHESTRATOR_WRITE_DOCS=1 run_logged "$ROOT/build/dev-docs.log" "$ROOT/build/tests/${writer%%:*}" "${writer#*:}" ||
      die "${writer%%:*} cannot write its page"
  done
  say "regenerated the pages in docs/reference"
}
