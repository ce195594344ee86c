#!/usr/bin/env bash
# Compares the exported Go API with that of the release $2, using the program apidiff ($1).
# It fails if a change breaks programs, or if the new names differ from those in docs/reference/go-api-next.txt.
set -euo pipefail
apidiff=$1 release=$2
list=docs/reference/go-api-next.txt
module=$(go list -m)
source=$PWD/.tools/source-$release
released_api=$source/$(basename "$apidiff").api

fail() {
	printf 'make: %s\n%s\n' "$1" "$2" >&2
	exit 1
}

if [ ! -f "$released_api" ]; then
	git cat-file -e "$release^{commit}" || fail "this clone lacks the commit $release; run:" 'git fetch --unshallow'
	mkdir -p "$source"
	git archive "$release" | tar -x -C "$source"
	(cd "$source" && "$apidiff" -m -w "$released_api.new" "$module")
	mv "$released_api.new" "$released_api"
fi

# An alias of a moved type is compatible, although apidiff reports it. movedtypes checks such types instead.
report=$("$apidiff" -m -incompatible "$released_api" "$module" 2> >(grep -v '^Ignoring internal package' >&2))
# upgrade.Current is defined as the level of the program, so its value rises with each new level.
report=$(sed '\|^- \./cluster/upgrade\.Current: value changed from [0-9]* to [0-9]*$|d' <<<"$report")
broken=$(go run ./loadtest/internal/movedtypes "$module" "$source" <<<"$report")
[ -z "$broken" ] || fail "these changes break the Go API of $release:" "$broken"

go run ./loadtest/internal/newnames "$source" "$list"
echo "the Go API is compatible with $release, and $list has its new names"
