package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// documentedOperation is an operation of the OpenAPI document.
type documentedOperation struct {
	Summary  string
	Tags     []string
	Security []struct{ Key []string } // alternatives
}

func (o documentedOperation) scopes() string {
	var alternatives []string
	for _, s := range o.Security {
		alternatives = append(alternatives, cmp.Or(codeSpans(s.Key, " and "), "any key"))
	}
	return cmp.Or(strings.Join(alternatives, ", or "), "no key")
}

func TestReferenceOperations(t *testing.T) {
	t.Parallel()
	text, err := api.OpenAPI()
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Tags  []struct{ Name, Description string }
		Paths map[string]map[string]documentedOperation
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	rows := map[string][]string{} // by tag
	for _, path := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(doc.Paths[path])) {
			o := doc.Paths[path][method]
			cells := []string{codeSpan(strings.ToUpper(method) + " " + path), markdownEscaper.Replace(o.Summary), o.scopes()}
			rows[o.Tags[0]] = append(rows[o.Tags[0]], "| "+strings.Join(cells, " | ")+" |")
		}
	}

	var p referencePage
	p.line("# HTTP operations\n\nThis page lists every operation of the [HTTP API](../build/api.md), with the [scopes](#scopes) that a key needs for it.")
	p.line("It is generated from the OpenAPI document. A node serves that at `/api/openapi.json`, with each operation's parameters, bodies and rules.")
	for _, tag := range doc.Tags {
		p.line("\n## %s\n\n%s", strings.ToUpper(tag.Name[:1])+tag.Name[1:], tag.Description)
		p.line("\n| route | purpose | scopes |\n| --- | --- | --- |\n%s", strings.Join(rows[tag.Name], "\n"))
		delete(rows, tag.Name)
	}
	for tag := range rows {
		t.Errorf("the OpenAPI document does not describe the tag %q", tag)
	}
	p.line("\n## Scopes\n\n| scope | allows a key to |\n| --- | --- |")
	for _, s := range access.Scopes() {
		p.line("| %s | %s |", codeSpan(string(s.Scope)), s.Allows)
	}
	p.check(t, "operations.md")
}
