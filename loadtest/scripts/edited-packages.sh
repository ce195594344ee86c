#!/usr/bin/env bash
# Lists the packages with uncommitted changes, and the packages that import them directly. A file such as a catalog or a
# golden file counts for the nearest package above it. It lists nothing if go.mod has changed, which concerns all packages.
set -euo pipefail
git diff --quiet HEAD -- go.mod || exit 0
module=$(go list -m)

edited=
while read -r path; do
	while path=$(dirname "$path") && [ "$path" != . ]; do
		if compgen -G "$path/*.go" >/dev/null; then
			edited+=" $module/$path"
			break
		fi
	done
done < <(git diff --name-only HEAD && git ls-files --others --exclude-standard)

go list -f '{{.ImportPath}} {{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}' ./... |
	awk -v edited="$edited " '{
		for (i = 1; i <= NF; i++) {
			if (index(edited, " " $i " ")) {
				print $1
				next
			}
		}
	}'
