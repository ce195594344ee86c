#!/usr/bin/env bash
# Generates code, or checks that it is committed. The first argument names a function below.
set -euo pipefail
repository=$PWD
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

# pages TEMPL compiles the templates of the admin page and the portal.
pages() {
	local folder output
	for folder in edge/admin edge/portal; do
		if ! output=$("$1" fmt -fail=false $folder 2>&1 && "$1" generate -path $folder 2>&1); then
			echo "$output" >&2
			exit 1
		fi
	done
}

# clients OAPI-CODEGEN OPENAPI-TYPESCRIPT generates the Go and JavaScript clients from the OpenAPI document.
clients() {
	go run -C "$repository" -ldflags=-w ./cmd/internal/openapi >"$work/openapi.json"
	"$2" "$work/openapi.json" --output edge/client/js/openapi.d.ts --default-non-nullable=false --empty-objects-unknown >/dev/null
	(cd edge/client/codegen && "$1" -config config.yaml "$work/openapi.json")
}

# current TEMPL OAPI-CODEGEN OPENAPI-TYPESCRIPT fails if the pages or the clients are out of date. It generates them in a copy,
# because tests may be compiling meanwhile.
current() {
	local folders=(edge/admin edge/portal edge/client) folder
	tar -c go.mod "${folders[@]}" | tar -x -C "$work"
	cd "$work"
	pages "$1"
	clients "$2" "$3"
	for folder in "${folders[@]}"; do
		diff -rq "$repository/$folder" "$folder" || outdated
	done
}

# unchanged PATH... fails if generating has changed the files.
unchanged() {
	git diff --exit-code --stat -- "$@" || outdated
}

outdated() {
	echo 'make: generated files are out of date; run "make generate" and commit them' >&2
	exit 1
}

"$@"
