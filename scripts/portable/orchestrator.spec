# Packs the tree of scripts/portable.sh unchanged.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio

Name: orchestrator-portable
Version: %{release_version}
Release: 1
Summary: Failover for MySQL and MariaDB replication topologies
License: Apache-2.0, and those in /opt/orchestrator/share/licenses
AutoReqProv: no
Requires: bash
Requires(post): coreutils, /usr/sbin/useradd
Conflicts: orchestrator, orchestrator-cli, orchestrator-client

%description
The server, its systemd service and the shell client, with the libraries that
they need, in /opt/orchestrator.

%install
cp -a %{tree}/. %{buildroot}

%post
/opt/orchestrator/integrate add

%preun
[ "$1" != 0 ] || /opt/orchestrator/integrate remove

%files
/opt/orchestrator
