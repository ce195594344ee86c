#!/bin/sh
# Runs after removal. The data in /var/lib/wedsync and the wedsync user are kept, even when the package is purged.
set -e
[ ! -d /run/systemd/system ] || systemctl daemon-reload
