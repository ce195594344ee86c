package api_test

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/api"
)

var update = flag.Bool("update", false, "rewrite testdata/openapi.txt")

// The document is derived from Go types, so moving or renaming one can change it by accident.
func TestDocumentIsUnchanged(t *testing.T) {
	t.Parallel()
	const golden = "testdata/openapi.txt"
	got := documentLines(t)
	if *update {
		if err := os.WriteFile(golden, []byte(strings.Join(got, "")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	want := slices.Collect(strings.Lines(string(text)))
	for _, line := range got {
		if !slices.Contains(want, line) {
			t.Errorf("new; if that is intended, run \"make generate\": %s", line)
		}
	}
	for _, line := range want {
		if !slices.Contains(got, line) {
			t.Errorf("gone: %s", line)
		}
	}
}

// documentLines returns a line for each operation and each schema.
func documentLines(t *testing.T) (lines []string) {
	t.Helper()
	text, err := api.OpenAPI()
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Paths      map[string]map[string]json.RawMessage
		Components struct{ Schemas map[string]json.RawMessage }
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	parts := doc.Components.Schemas
	for path, operations := range doc.Paths {
		for method, operation := range operations {
			parts[path+" "+method] = operation
		}
	}
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		lines = append(lines, name+" "+string(parts[name])+"\n")
	}
	return lines
}
