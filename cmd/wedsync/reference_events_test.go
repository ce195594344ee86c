package main

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

func TestReferenceEventTypes(t *testing.T) {
	t.Parallel()
	types := eventtypes.BuiltIn().All()
	var p referencePage
	p.line("# Event types\n\nThese types are built in. You can also publish [your own](../build/api.md#event-types), and some")
	p.line("[vendors' webhooks](vendors.md) publish further ones. `wedsync event-types --json` prints the schemas.")
	p.line("\n| type | published when |\n| --- | --- |")
	var updates []string
	for _, e := range types {
		if e.StatesFacts {
			updates = append(updates, codeSpan(e.Name))
		}
		if e.Description == "" {
			t.Errorf("%s has no description", e.Name)
		}
		p.line("| [%s](#%s) | %s |", codeSpan(e.Name), strings.ReplaceAll(e.Name, ".", ""), e.Description)
	}
	p.line("\n## Fields that change a wedding\n\nThe built-in updates, which [change a wedding](../build/weddings.md#facts), are")
	p.line("%s.", strings.Join(updates, ", "))
	p.line("\nSome [facts](../build/weddings.md#facts) have another name in events than in the weddings API. If a")
	p.line("built-in event uses the API's name, it is [refused](../build/weddings.md#refused-updates).")
	p.line("\n| in an event | in the weddings API |\n| --- | --- |")
	for _, d := range fact.All() {
		if d.Help != "" {
			p.line("| %s | %s |", codeSpan(d.Field), codeSpan(d.Name))
		}
	}
	p.line("\n## Example payloads")
	for _, e := range types {
		var example bytes.Buffer
		if err := json.Indent(&example, e.Example, "", "  "); err != nil {
			t.Fatalf("%s: %v", e.Name, err)
		}
		p.line("\n### %s\n\n```json\n%s\n```", e.Name, strings.ReplaceAll(example.String(), `\u0026`, "&"))
	}
	p.check(t, "event-types.md")
}
