#!/usr/bin/env bash
# Generates code, or checks that it is committed. The first argument names a function below.
set -euo pipefail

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
	work=$(mktemp -d)
	trap 'rm -r "$work"' EXIT
	go run -ldflags=-w ./cmd/internal/openapi >"$work/openapi.json"
	"$2" "$work/openapi.json" --output edge/client/js/openapi.d.ts --default-non-nullable=false --empty-objects-unknown >/dev/null
	cd edge/client/codegen
	"$1" -config config.yaml "$work/openapi.json"
}

# unchanged PATH... fails if generating has changed the files.
unchanged() {
	if ! git diff --exit-code --stat -- "$@"; then
		echo 'make: generated files are out of date; run "make generate" and commit them' >&2
		exit 1
	fi
}

"$@"
