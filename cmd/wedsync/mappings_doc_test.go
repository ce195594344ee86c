package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// document holds the code blocks and tables of a documentation page.
type document struct {
	blocks map[string][]string   // by language
	tables map[string][][]string // by header row
}

func readDocument(t *testing.T, name string) document {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", name))
	if err != nil {
		t.Fatal(err)
	}
	d := document{map[string][]string{}, map[string][][]string{}}
	block, language, head := "", "", ""
	for line := range strings.Lines(string(text)) {
		fence, isFence := strings.CutPrefix(line, "```")
		switch {
		case isFence && language == "":
			language, block = strings.TrimSpace(fence), ""
		case isFence:
			d.blocks[language] = append(d.blocks[language], block)
			language = ""
		case language != "":
			block += line
		case !strings.HasPrefix(line, "| "):
			head = ""
		case head == "":
			head = strings.TrimSpace(line)
		case !strings.HasPrefix(line, "| ---"):
			row := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), " | ")
			for i := range row {
				row[i] = strings.Trim(strings.TrimSpace(row[i]), "`")
			}
			d.tables[head] = append(d.tables[head], row)
		}
	}
	return d
}

// TestMappingsDocument evaluates the expressions in docs/integrate/mappings.md.
func TestMappingsDocument(t *testing.T) {
	t.Parallel()
	doc := readDocument(t, "integrate/mappings.md")
	d := newBench(t)
	d.do("apply", "-y", "-f", d.manifest(`integrations: [{id: alices-crm, vendor: studiocloud, owner: {supplierId: 42}, settings: {url: "https://crm.example.com"}}]`))
	ev := &event.Event{V: 1, ID: "e1", Channel: "supplier:dashboard:42", Type: "timeline.updated", Payload: []byte(doc.blocks["json"][0]), Source: "api"}
	evaluate := func(expression string) (string, error) {
		trial, err := d.node.Registry.Try(event.Mapping{
			ID: "doc", Pattern: "supplier:dashboard:{supplierId}", Targets: []event.Target{{Integration: "alices-crm"}},
			Fields: map[string]string{"doc": expression},
		})
		if err != nil {
			return "", err
		}
		for _, m := range trial.Resolve(ev) {
			if m.Mapping != "doc" {
				continue
			}
			out, err := m.Event(ev)
			if err != nil {
				return "", err
			}
			var payload struct{ Doc json.RawMessage }
			err = json.Unmarshal(out.Payload, &payload)
			return strings.NewReplacer(`\u0026`, "&").Replace(string(payload.Doc)), err
		}
		return "", nil
	}
	examples := doc.tables["| expression | result |"]
	for _, row := range examples {
		if got, err := evaluate(row[0]); err != nil || got != row[1] {
			t.Errorf("%s gives %s, %v; the page says %s", row[0], got, err, row[1])
		}
	}
	if len(examples) < 5 {
		t.Errorf("only %d examples were found", len(examples))
	}
}
