# shellcheck shell=bash
# Makes Debian packages of what is built; sourced by ./dev, and run by the tests.

PACKAGE_PACKAGES=(debhelper lintian patchelf)

# package_version: that of the project, and for a commit that is no release when it was made, so that each build is newer
# than those before it and older than the release. The Go program's packages have the epoch 1.
package_version() {
  local version commit
  version=$(sed -n 's/^project(orchestrator VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")
  if commit=$(TZ=UTC git -C "$ROOT" log -1 --format=%cd.%h --date=format-local:%Y%m%d%H%M%S 2>/dev/null) &&
    [[ $(git -C "$ROOT" tag --points-at HEAD) != *"v$version"* ]]; then
    version+="~git$commit"
  fi
  printf '2:%s' "$version"
}

# The variables are those of Debian's own tools.
package_maintainer() { printf '%s <%s>' "${DEBFULLNAME:-orchestrator packages}" "${DEBEMAIL:-packages@orchestrator.invalid}"; }

# make_packages BUILD DIRECTORY: packs what BUILD has; the packages are then in DIRECTORY.
make_packages() {
  local build=$1 target=$2 stage source maintainer date control boost
  maintainer=$(package_maintainer)
  date=$(git -C "$ROOT" log -1 --format=%cD 2>/dev/null || date -R)
  stage=$(mktemp -d)
  source=$stage/orchestrator
  cp -r "$ROOT/scripts/debian" "$stage/debian"
  mkdir "$source"
  mv "$stage/debian" "$source/debian"
  cp "$ROOT"/apps/orchestrator/systemd/{orchestrator.service,strict.conf,orchestrator.conf.json} "$source/debian/"
  cp -r "$ROOT/docs" "$ROOT/CHANGELOG.md" "$source/"
  control=$(<"$source/debian/control")
  # The libraries need the Boost that they were built with.
  boost=$(sed -n 's/^find_dependency(Boost \([0-9]*[.][0-9]*\).*/\1/p' "$build/orchestrator-config.cmake" | head -n 1)
  control=${control//@BOOST@/"$boost"}
  printf '%s\n' "${control/@MAINTAINER@/"$maintainer"}" >"$source/debian/control"
  printf 'orchestrator (%s) unstable; urgency=medium\n\n  * See changelog.gz for what is new.\n\n -- %s  %s\n' \
    "$(package_version)" "$maintainer" "$date" >"$source/debian/changelog"
  if ! (cd "$source" && BUILD=$build run_logged "$build/dev-package.log" dpkg-buildpackage -b -us -uc -d); then
    rm -rf "$stage"
    return 1
  fi
  rm -rf "$target"
  mkdir -p "$target"
  mv "$stage"/*.* "$target/"
  rm -rf "$stage"
}

# package: builds and packs.
package() {
  local file
  if [[ $* == --portable ]]; then
    package_portable
    return
  fi
  (($# == 0)) || usage_error "package takes only --portable"
  setup
  install_packages "${PACKAGE_PACKAGES[@]}"
  (cd "$ROOT" && build release orchestrator orchestrator-client libraries simulators)
  make_packages "$ROOT/build" "$ROOT/build/packages" || die "the packages cannot be made"
  lintian --allow-root --fail-on error "$ROOT"/build/packages/*.changes || die "lintian has found errors in the packages"
  for file in "$ROOT"/build/packages/*.deb; do say "${file#"$ROOT"/}"; done
  say "to install server and client: apt install ./build/packages/orchestrator{,-client}_*.deb"
}
