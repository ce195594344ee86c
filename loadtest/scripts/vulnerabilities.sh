#!/usr/bin/env bash
# Runs the program govulncheck ($1) on the packages in the other arguments.
set -uo pipefail
if report=$("$@" 2>&1); then
	echo 'govulncheck: no known vulnerabilities'
elif [[ $report == *'fetching vulnerabilities'* ]]; then
	echo 'govulncheck: NOT CHECKED, because its database is unreachable'
else
	echo "$report" >&2
	exit 1
fi
