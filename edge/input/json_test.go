package input_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/input"
)

func TestJSONFileEncodings(t *testing.T) {
	t.Parallel()
	const text = "[\n  {\"name\": \"Zo\\u00eb \\ud83d\\udc8d\", \"table\": 3},\n  {\"name\": 7.10, \"table\": \"4\"}\n]"
	for name, raw := range map[string][]byte{
		"with a mark": []byte("\uFEFF" + text), "UTF-16": in16("\uFEFF"+text, true), "CRLF": []byte(strings.ReplaceAll(text, "\n", "\r\n")),
	} {
		doc, err := input.JSON[[]guest](raw)
		if err != nil || doc.Value[0].Name != "Zoë 💍" || doc.Value[1].Name != "7.10" || doc.Value[1].Table != 4 || doc.Lines.Of("[1].table") != 3 {
			t.Errorf("%s: %+v, %v", name, doc, err)
		}
	}
	docs, err := input.YAML[party]([]byte("{\n\t\"id\": \"\\ud83d\\udc8d\"\n}"))
	if err != nil || docs[0].Value.ID != "💍" {
		t.Errorf("JSON in the place of YAML: %+v, %v", docs, err)
	}
}

func TestWrongJSONIsRefusedWithLineFieldAndRemedy(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"[{\"name\": \"a\",\n}]":              "line 1: [0]: remove the comma after the last entry",
		"[{\"name\": \"a\"},\n]":              "line 1: remove the comma after the last entry",
		"[{\"name\":\n 'a'}]":                 `line 2: [0].name: strings must be enclosed`,
		"```json\n[]\n```":                    "line 1: remove the lines with ```",
		"[\n// guests\n]":                     "line 2: [0]: JSON does not allow comments; remove this one",
		"[{\"table\":\nNaN}]":                 "line 2: [0].table: invalid character 'N' at start of value",
		"[{\"name\": \"a\"}":                  "line 1: unexpected end of input: a bracket or a quote is not closed",
		"[{\"name\": \"a\" \"table\": 1}]":    "line 1: [0]: ",
		"[]\n[]":                              "line 2: unexpected data after the end of the JSON",
		"":                                    "the input is empty",
		"[{\"name\": \"a\",\n\"tabel\": 1}]":  "line 2: [0].tabel: unknown key; did you mean table?",
		"[{\"name\": \"a\",\n\"table\": {}}]": "line 2: [0].table: must be a single value, not keys with values",
		"{\"name\": \"a\"}":                   "line 1: must be a list",
		"[{\"name\": \"Zo\xeb\"}]":            `line 1: "Zo?" is not UTF-8`,
	} {
		_, err := input.JSON[[]guest]([]byte(text))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q is refused with\n%v, not\n%s", text, err, want)
		}
		if !json.Valid([]byte(text)) && input.CheckJSON([]byte(text)) == nil {
			t.Errorf("%q is JSON?", text)
		}
	}
}

func TestBodyErrorsUseJSONTerms(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"\uFEFF{\"name\":\"a\"}":  "",
		"{\"name\":\n1}":          "line 2: name: must be a string, not number",
		"{\"table\":\"a\"}":       "line 1: table: must be a whole number within the allowed range, not string",
		"{\"table\":1e99}":        "line 1: table: must be a whole number within the allowed range, not number 1e99",
		"[]":                      "line 1: must be an object, not array",
		"{\"name\":\"a\",}":       "line 1: remove the comma after the last entry",
		"{\"name\":\n\"Zo\xeb\"}": "line 2: this is not UTF-8",
	} {
		var g guest
		if err := input.Unmarshal([]byte(text), &g); (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, not %s", text, err, want)
		}
	}
}

func FuzzJSON(f *testing.F) {
	for _, text := range []string{`[{"name":"a","table":1}]`, `{"a":[1,}`, "[1 2]", "\"\\ud83d\"", "]"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if wrong := input.CheckJSON(text); (wrong == nil) != json.Valid(text) {
			t.Fatalf("%q: %v", text, wrong)
		}
		if _, err := input.JSON[[]guest](text); err != nil && strings.Contains(err.Error(), "read as JSON") {
			t.Fatalf("%q: %v", text, err)
		}
	})
}
