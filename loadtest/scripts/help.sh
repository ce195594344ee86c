#!/usr/bin/env bash
# Lists the targets of the Makefile that have a "##" comment.
set -euo pipefail
echo 'Usage: make TARGET'
awk -F ':.*## ' '
	/^##/ { printf "\n%s\n", substr($0, 4) }
	/^[a-z-]+:.*## / { printf "  %-17s %s\n", $1, $2 }' Makefile
echo
echo 'Settings: PKG=./some/package  RUN=TestName  TESTFLAGS=-count=5  FUZZTIME=20000x  BENCH=regexp  COVERMIN=90'
echo '          ARGS="flags for run, demo, demo-cluster, bench, chaos and season"'
