#!/bin/sh
# integrate add: creates the service, its user and its configuration, and links programs and manuals into /usr. Restarts a
# running service. integrate remove: removes the service and the links; the user, configuration and state stay.
set -eu
prefix=/opt/orchestrator
unit=/usr/lib/systemd/system/orchestrator.service
links='bin/orchestrator bin/orchestrator-client bin/orchestrator-rebuild-mariadb share/orchestrator share/doc/orchestrator
  share/man/man1/orchestrator-client.1 share/man/man5/orchestrator.conf.json.5 share/man/man8/orchestrator.8
  share/bash-completion/completions/orchestrator share/bash-completion/completions/orchestrator-client'

fail() {
  echo "integrate: $1" >&2
  exit 1
}
has_systemd() { [ -d /run/systemd/system ]; }

[ -x "$prefix/bin/orchestrator" ] || fail "the archive must be unpacked in /opt"
[ "$(id -u)" = 0 ] || fail "run it as root"
for link in $links; do
  if [ -e "/usr/$link" ] && [ "$(readlink "/usr/$link")" != "$prefix/$link" ]; then
    fail "/usr/$link belongs to another installation; remove that first. Nothing was changed"
  fi
done

case ${1:-} in
  add)
    id orchestrator >/dev/null 2>&1 ||
      useradd --system --user-group --home-dir /var/lib/orchestrator --shell /usr/sbin/nologin orchestrator
    for directory in /var/lib/orchestrator /var/log/orchestrator; do
      [ -d "$directory" ] || install -d -m 0750 -o orchestrator -g orchestrator "$directory"
    done
    [ -e /etc/orchestrator.conf.json ] || install -m 0640 -g orchestrator "$prefix/share/orchestrator/orchestrator.conf.json" /etc/
    # An earlier installation may have run as root. An upgrade keeps what an administrator has changed since.
    if [ ! -L /usr/bin/orchestrator ]; then
      chown -R orchestrator:orchestrator /var/lib/orchestrator/ /var/log/orchestrator/
      chown root:orchestrator /etc/orchestrator.conf.json
      chmod 0640 /etc/orchestrator.conf.json
    fi
    # dpkg does not delete a diverted file when the removed Debian package is purged.
    if dpkg-query --status orchestrator 2>/dev/null | grep -q '^ /etc/orchestrator.conf.json '; then
      dpkg-divert --quiet --local --no-rename --add /etc/orchestrator.conf.json
    fi
    for link in $links; do
      (umask 022 && mkdir -p "/usr/${link%/*}")
      ln -sfn "$prefix/$link" "/usr/$link"
    done
    install -D -m 0644 "$prefix/share/orchestrator/orchestrator.service" "$unit"
    if has_systemd; then
      systemctl daemon-reload
      systemctl try-restart orchestrator.service
    fi
    ;;
  remove)
    if has_systemd && [ -e "$unit" ]; then systemctl disable --now orchestrator.service; fi
    for link in $links; do rm -f "/usr/$link"; done
    rm -f "$unit"
    if command -v dpkg-divert >/dev/null; then dpkg-divert --quiet --local --no-rename --remove /etc/orchestrator.conf.json; fi
    if has_systemd; then systemctl daemon-reload; fi
    ;;
  *) fail "expected add or remove" ;;
esac
