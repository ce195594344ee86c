#!/bin/sh
# Runs before removal. During an upgrade (dpkg passes "upgrade", rpm passes 1), the node runs until the new files are installed.
set -e
case "$1" in
remove | 0) [ ! -d /run/systemd/system ] || systemctl disable --now wedsync.service ;;
esac
