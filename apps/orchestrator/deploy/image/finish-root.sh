#!/bin/sh
# Runs as root in the image, after the packages are installed.
set -e

# Kubernetes can verify runAsNonRoot only for a numeric user. Bitpoke's volumes belong to this one.
groupmod --gid 65532 orchestrator
usermod --uid 65532 --gid 65532 orchestrator
chown -R 65532:65532 /var/lib/orchestrator /var/log/orchestrator
install -d -o 65532 -g 65532 /etc/orchestrator
# It has no passwords, and a pod may run as another user.
chown 0:0 /etc/orchestrator.conf.json
chmod 0644 /etc/orchestrator.conf.json

find / -xdev -type f -perm /6000 -exec chmod a-s {} +
rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/debconf/*-old /var/log/apt /var/log/dpkg.log
