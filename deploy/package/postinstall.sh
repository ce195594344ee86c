#!/bin/sh
# Runs after an install or upgrade. dpkg passes "configure" and the previous version; rpm passes the number of installed versions.
set -e
getent group wedsync >/dev/null || groupadd --system wedsync
getent passwd wedsync >/dev/null ||
  useradd --system --gid wedsync --home-dir /var/lib/wedsync --no-create-home --shell /usr/sbin/nologin wedsync
[ -d /var/lib/wedsync ] || install -d -o wedsync -g wedsync -m 0750 /var/lib/wedsync
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  systemctl try-restart wedsync.service # a running node switches to the new version
fi
