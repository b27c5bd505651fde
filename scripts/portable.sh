# shellcheck shell=bash
# Packs the programs with their libraries and loader, for other distributions; sourced by ./dev and by the test.

PORTABLE_PACKAGES=(rpm)
PORTABLE_PREFIX=/opt/orchestrator

# replace_path FILE OLD NEW: changes a path that is compiled into a library. An environment variable would do the same,
# but hooks would inherit it. Leading slashes keep the length.
replace_path() {
  OLD=$2 NEW=$3 perl -0777 -i -pe '
    my $padding = length($ENV{OLD}) - length($ENV{NEW});
    $padding >= 0 && s{\Q$ENV{OLD}\E\0}{"/" x $padding . "$ENV{NEW}\0"}ge or die "$ARGV: cannot replace $ENV{OLD}\n"' "$1"
}

# add_license TREE PACKAGE
add_license() {
  install -D -m 644 "/usr/share/doc/$2/copyright" "$1/share/licenses/$2"
  dpkg-query --show --showformat='${Package}: Debian source package ${source:Package} ${source:Version}\n' "$2" \
    >>"$1/share/licenses/SOURCES"
}

# bundle_libraries TREE
bundle_libraries() {
  local tree=$1 system loader file package
  local -a programs=("$tree"/bin/orchestrator{,-client}) libraries packaged
  system=/usr/lib/$(dpkg-architecture --query DEB_HOST_MULTIARCH)
  loader=$(patchelf --print-interpreter "${programs[0]}")
  mapfile -t libraries < <(ldd "${programs[@]}" "$system"/libmariadb3/plugin/*.so | awk '$2 == "=>" { print $3 }' | sort -u)
  install -D -t "$tree/lib" "$loader" "${libraries[@]}"
  install -D -t "$tree/lib/plugin" "$system"/libmariadb3/plugin/*.so
  # The runtime libraries are those of the compiler, which may belong to no package. SQLiteCpp is linked statically.
  mapfile -t packaged < <(printf '*%s\n' "${libraries[@]}" | grep -vE '/lib(stdc[+][+]|gcc_s)[.]so')
  for package in libsqlitecpp-dev $(dpkg-query --search "${packaged[@]}" | cut -d : -f 1 | sort -u); do
    add_license "$tree" "$package"
  done
  install -m 644 /usr/share/doc/libstdc++6/copyright "$tree/share/licenses/gcc"
  printf 'libstdc++, libgcc_s: GCC %s, https://gcc.gnu.org/\n' "$(g++ -dumpfullversion)" >>"$tree/share/licenses/SOURCES"
  cp -rL /usr/share/common-licenses "$tree/share/licenses/"

  # Unlike DT_RUNPATH, DT_RPATH also applies to what the libraries and plugins need. Source: ld.so(8).
  for file in "${programs[@]}"; do
    patchelf --force-rpath --set-rpath "$PORTABLE_PREFIX/lib" --set-interpreter "$PORTABLE_PREFIX/lib/${loader##*/}" "$file"
  done
  replace_path "$tree/lib/libmariadb.so.3" "$system/libmariadb3/plugin" "$PORTABLE_PREFIX/lib/plugin"
  replace_path "$tree/lib/libcrypto.so.3" "$system/ossl-modules" "$PORTABLE_PREFIX/lib/ossl-modules"
  # The certificate authorities of Red Hat's family, and of Debian's.
  replace_path "$tree/lib/libcrypto.so.3" /usr/lib/ssl/cert.pem /etc/pki/tls/cert.pem
  replace_path "$tree/lib/libcrypto.so.3" /usr/lib/ssl/certs /etc/ssl/certs
}

# make_portable_packages BUILD DIRECTORY. It relies on errexit, so do not call it in a condition.
make_portable_packages() (
  local build=$1 target=$2 source=$ROOT/scripts/portable stage tree version component
  umask 022
  stage=$(mktemp -d)
  trap 'rm -rf "$stage"' EXIT
  tree=$stage/root$PORTABLE_PREFIX
  version=$(package_version | cut -d : -f 2)
  for component in server client; do cmake --install "$build" --strip --prefix "$tree" --component "$component" >/dev/null; done
  bundle_libraries "$tree"
  install -m 644 "$ROOT/LICENSE" "$tree/share/licenses/orchestrator"
  install -m 644 "$ROOT"/apps/orchestrator/systemd/{orchestrator.service,strict.conf,orchestrator.conf.json} "$tree/share/orchestrator"
  install "$source/integrate.sh" "$tree/integrate"
  install -D -m 644 -t "$tree/share/doc/orchestrator/examples" "$ROOT/apps/orchestrator/systemd/strict.conf"
  cp -r "$ROOT/docs" "$ROOT/CHANGELOG.md" "$tree/share/doc/orchestrator"
  rm -rf "$target"
  mkdir -p "$target"
  tar -C "${tree%/*}" --owner=0 --group=0 -czf "$target/orchestrator-portable-$version.$(uname -m).tar.gz" orchestrator

  rpmbuild --quiet -bb --define "_topdir $stage/rpm" --define "_dbpath $stage/rpmdb" --define "tree $stage/root" \
    --define "release_version $version" "$source/orchestrator.spec"
  mv "$stage"/rpm/RPMS/*/*.rpm "$target"

  install -D -t "$stage/root/DEBIAN" "$source"/{postinst,prerm}
  printf 'Version: %s\nArchitecture: %s\nMaintainer: %s\n' "$version" "$(dpkg --print-architecture)" "$(package_maintainer)" |
    cat "$source/control" - >"$stage/root/DEBIAN/control"
  dpkg-deb --root-owner-group -Zgzip -z6 --build "$stage/root" "$target" >/dev/null
)

package_portable() {
  local file
  setup
  install_packages "${PACKAGE_PACKAGES[@]}" "${PORTABLE_PACKAGES[@]}"
  (cd "$ROOT" && build release orchestrator orchestrator-client)
  make_portable_packages "$ROOT/build" "$ROOT/build/portable"
  for file in "$ROOT"/build/portable/*; do say "${file#"$ROOT"/}"; done
}
