package eventtypes_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

const moved = `{"type":"object","required":["to"],"properties":{
	"to":{"type":"string","format":"date-time","description":"The new time."},
	"rooms":{"type":"array","items":{"$ref":"#/$defs/room"}},
	"why":{"enum":["rain","traffic"]}, "the-guests":{"type":["integer","null"]}},
	"$defs":{"room":{"type":"object","properties":{"name":{"type":"string"},"inner":{"$ref":"#/$defs/room"}}}}}`

func open(t *testing.T, log *journal.Journal) *eventtypes.Catalogue {
	t.Helper()
	bucket, err := log.KV(t.Context(), "config")
	if err != nil {
		t.Fatal(err)
	}
	c, err := eventtypes.Open(t.Context(), bucket, nil, zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestCatalogue(t *testing.T) {
	t.Parallel()
	log, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1, Logger: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := log.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	c := open(t, log)
	known, err := c.Get("timeline.updated")
	if err != nil || !known.BuiltIn || known.Title != "Timeline updated" || known.Validate() != nil {
		t.Errorf("a built-in type: %+v, %v", known, err)
	}
	for _, name := range []string{"ceremony.moved", "odd..name."} {
		if err := c.Put(t.Context(), eventtypes.Type{Name: name, Schema: json.RawMessage(moved)}); err != nil {
			t.Fatal(err)
		}
	}
	for _, catalogue := range []*eventtypes.Catalogue{c, open(t, log)} { // the second catalog loads them from the log
		if err := catalogue.Check("ceremony.moved", []byte(`{"to":"2027-06-12T16:00:00Z","more":1}`)); err != nil {
			t.Errorf("a good payload: %v", err)
		}
		err := catalogue.Check("odd..name.", []byte(`{"to":"soon","why":"fun"}`))
		if err == nil || !strings.Contains(err.Error(), "to: ") || !strings.Contains(err.Error(), "why: ") {
			t.Errorf("a wrong payload: %v", err)
		}
		if err := catalogue.Check("timeline.updated", []byte(`{"venue":1}`)); err != nil {
			t.Errorf("a type that nobody wants checked: %v", err)
		}
	}
	if err := c.Delete(t.Context(), "ceremony.moved"); err != nil || c.Check("ceremony.moved", []byte(`{}`)) != nil {
		t.Errorf("deleted: %v", err)
	}
	if err := c.Delete(t.Context(), "timeline.updated"); !errors.Is(err, eventtypes.ErrUnknown) {
		t.Errorf("a built-in one is deleted: %v", err)
	}
}

func TestInvalidTypesAreRejected(t *testing.T) {
	t.Parallel()
	for field, wrong := range map[string]eventtypes.Type{
		"name":    {Name: "A b"},
		"check":   {Name: "a", Schema: json.RawMessage(moved), Check: new(false)},
		"schema":  {Name: "a", Schema: json.RawMessage(`{"type":"thing"}`)},
		"example": {Name: "a", Schema: json.RawMessage(moved), Example: json.RawMessage(`{}`)},
	} {
		var said *event.FieldError
		if err := wrong.Validate(); !errors.As(err, &said) || said.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	file := filepath.Join(t.TempDir(), "schema.json")
	if err := os.WriteFile(file, []byte(`{}`), 0o600); err != nil {
		t.Fatal(err)
	}
	outside := eventtypes.Type{Name: "a", Schema: json.RawMessage(`{"$ref":"file://` + file + `"}`)}
	if err := outside.Validate(); err == nil || !strings.Contains(err.Error(), "$defs") {
		t.Errorf("a schema reads a file: %v", err)
	}
}

func TestTypeScript(t *testing.T) {
	t.Parallel()
	got := eventtypes.TypeScript([]eventtypes.Type{
		{Name: "ceremony.moved", Title: "Ceremony moved", Description: "Ends */ here.", Schema: json.RawMessage(moved)}, {Name: "free"},
	})
	for _, want := range []string{
		"  /**\n   * Ceremony moved\n   * Ends * / here.\n   */\n  \"ceremony.moved\": {\n",
		"    /** The new time. */\n    to: string\n", "    rooms?: Array<{\n", "    why?: (\"rain\" | \"traffic\")\n", "    \"the-guests\"?: (number | null)\n",
		"  \"free\": Record<string, unknown>\n", "inner?: unknown\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

func TestWebhooksOfAnOpenAPIDocument(t *testing.T) {
	t.Parallel()
	types, err := eventtypes.FromOpenAPI([]byte(`{"x-webhooks":{
		"seat.taken":{"post":{"summary":"Seat taken","description":"By a guest.","requestBody":{"$ref":"#/components/requestBodies/seat"}}},
		"seat.left":{"post":{}}},
		"components":{
			"requestBodies":{"seat":{"content":{"application/json":{"schema":{"$ref":"#/components/schemas/Seat"},
				"examples":{"a":{"value":{"by":{"name":"Bo"},"note":null}}}}}}},
			"schemas":{"Seat":{"type":"object","required":["by"],"properties":{"by":{"$ref":"#/components/schemas/Guest"},"note":{"type":"string","nullable":true}}},
				"Guest":{"type":"object","properties":{"name":{"type":"string"},"beside":{"$ref":"#/components/schemas/Guest"}}}}}}`))
	if err != nil || len(types) != 2 || types[0].Name != "seat.left" {
		t.Fatalf("%+v, %v", types, err)
	}
	taken := types[1]
	if taken.Title != "Seat taken" || taken.Description != "By a guest." || string(taken.Example) != `{"by":{"name":"Bo"},"note":null}` {
		t.Errorf("%+v", taken)
	}
	if got := eventtypes.TypeScript(types); !strings.Contains(got, "    by: {\n") || !strings.Contains(got, "note?: (string | null)") {
		t.Errorf("%s", got)
	}
	for doc, want := range map[string]string{
		`[]`:                           "must be an object",
		`{"webhooks":{}}`:              "no webhooks",
		`{"webhooks":{"New seat":{}}}`: "webhooks.New seat: ",
		`{"webhooks":{"a":{"$ref":"#/webhooks/a"},"b":{"post":{"requestBody":{"content":{"application/json":{"schema":{"type":"seat"}}}}}}}}`: "webhooks.b: ",
	} {
		if types, err := eventtypes.FromOpenAPI([]byte(doc)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %+v, %v; want an error with %q", doc, types, err, want)
		}
	}
}
