package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
)

func TestReferenceVendors(t *testing.T) {
	t.Parallel()
	var vendors []contract.Description
	for _, vendor := range contract.Vendors() {
		a, err := adapter.Lookup(vendor)
		if err != nil {
			t.Fatal(err)
		}
		vendors = append(vendors, a.Describe())
	}
	var p referencePage
	p.line("# Vendors\n\nThis page lists the settings, secrets and event types of each vendor, for when you [connect one](../integrate/connect.md).")
	p.line("It is generated from the adapters' descriptions, which `wedsync integrations vendors VENDOR` also prints.")
	p.line("\nNo real vendor has been tried: the adapters are tested against simulators. Some vendors need a [bridge](../integrate/systems.md#bridges).")
	p.line("An integration's own `limits` override its vendor's.")
	p.line("\n| vendor | name | category |\n| --- | --- | --- |")
	for _, d := range vendors {
		p.line("| [`%s`](#%[1]s) | %s | %s |", d.Vendor, d.Name, cmp.Or(string(d.Category), "your choice"))
	}
	for _, d := range vendors {
		p.vendor(t, d)
	}
	p.check(t, "vendors.md")
}

func (p *referencePage) vendor(t *testing.T, d contract.Description) {
	t.Helper()
	p.line("\n## %s\n\n- Name: %s", d.Vendor, d.Name)
	p.line("- What is documented: %s", markdownEscaper.Replace(d.Documented))
	sends, receives := codeSpans(d.Sends, ", "), codeSpans(d.Receives, ", ")
	if slices.Contains(d.Receives, contract.AnyType) {
		receives = "any event type"
	}
	p.line("- What wedsync sends to it: %s.", cmp.Or(sends, "any event type"))
	p.line("- What its webhooks publish: %s.", cmp.Or(receives, "nothing"))
	if d.Profiles {
		p.line("- It stores client profiles.")
	}
	if limits := jsonFields(t, d.Limits); len(limits) > 0 {
		p.line("- Default `limits`: %s.", codeSpans(limits, ", "))
	}
	p.vendorFields("setting", d.Settings)
	p.vendorFields("secret", d.Secrets)
}

func (p *referencePage) vendorFields(kind string, fields []contract.Field) {
	if len(fields) > 0 {
		p.line("\n| %s | default | meaning |\n| --- | --- | --- |", kind)
	}
	for _, f := range fields {
		byDefault, meaning := "", asSentence(markdownEscaper.Replace(f.Help))
		if f.Default != "" {
			byDefault = codeSpan(f.Default)
		} else if f.Required {
			byDefault = "required"
		}
		if f.Example != "" && f.Example != f.Default {
			meaning += " Example: " + codeSpan(f.Example)
		}
		p.line("| %s | %s | %s |", codeSpan(f.Name), byDefault, meaning)
	}
}

// jsonFields returns "name: value" for each field of the value's JSON form.
func jsonFields(t *testing.T, value any) (fields []string) {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	var object map[string]json.RawMessage
	if err := json.Unmarshal(text, &object); err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		fields = append(fields, name+": "+strings.Trim(string(object[name]), `"`))
	}
	return fields
}

func codeSpans(texts []string, separator string) string {
	spans := make([]string, len(texts))
	for i, text := range texts {
		spans[i] = codeSpan(text)
	}
	return strings.Join(spans, separator)
}

// asSentence ends a text with a period, and capitalizes its first word unless that may be a value to enter, as in "basic, or all".
func asSentence(text string) string {
	first, _, _ := strings.Cut(text, " ")
	if first != "" && !strings.HasSuffix(first, ",") {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return strings.TrimSuffix(text, ".") + "."
}
