package webhook_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// recipe connects an integration as its file in docs/recipes defines it, except that it needs no secrets.
func recipe(t *testing.T, id string) contract.Connection {
	t.Helper()
	text, err := os.ReadFile("../../../docs/recipes/" + id + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	var manifest struct {
		Integrations []struct{ Settings map[string]any }
	}
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(string(text), "{secret}", "s")), &manifest); err != nil || len(manifest.Integrations) != 1 {
		t.Fatalf("the recipe %s is %v: %v", id, manifest, err)
	}
	for _, name := range []string{"token_url", "client_id", "scope"} {
		delete(manifest.Integrations[0].Settings, name)
	}
	settings, _ := json.Marshal(manifest.Integrations[0].Settings)
	return adaptertest.Connect(t, "webhook", string(settings), nil)
}

func TestRecipesKnowTheirVendorsRefusals(t *testing.T) {
	t.Parallel()
	const notion = `{"code":"validation_error","message":`
	for _, c := range []struct {
		recipe string
		status int
		body   string
		kind   contract.Kind
		wait   time.Duration
	}{
		{"teams", 400, `{"error":{"code":"WorkflowTriggerIsNotEnabled"}}`, contract.KindPause, 0},
		{"teams", 400, `{"error":{"code":"InvalidRequestContent"}}`, contract.KindDead, 0},
		{"teams", 202, ``, contract.KindDelivered, 0},
		{"telegram", 400, `{"ok":false,"parameters":{"migrate_to_chat_id":-1009876543210}}`, contract.KindPause, 0},
		{"telegram", 400, `{"ok":false,"description":"Bad Request: message is too long"}`, contract.KindDead, 0},
		{"telegram", 429, `{"ok":false,"parameters":{"retry_after":7}}`, contract.KindRetry, 7 * time.Second},
		{"discord", 404, `{"message":"Unknown Webhook","code":10015}`, contract.KindPause, 0},
		{"discord", 404, `<html>`, contract.KindRetry, 0},
		{"discord", 400, `{"code":50035}`, contract.KindDead, 0},
		{"salesforce", 400, `[{"errorCode":"UNABLE_TO_LOCK_ROW"}]`, contract.KindRetry, 0},
		{"salesforce", 400, `[{"errorCode":"INVALID_FIELD"}]`, contract.KindPause, 0},
		{"salesforce", 400, `[{"errorCode":"STRING_TOO_LONG","message":"INVALID_FIELD"}]`, contract.KindDead, 0},
		{"hubspot", 477, `moving`, contract.KindRetry, 0},
		{"hubspot", 423, ``, contract.KindRetry, 2 * time.Second},
		{"hubspot", 400, `{"errors":[{"code":"PROPERTY_DOESNT_EXIST"}]}`, contract.KindPause, 0},
		{"hubspot", 400, `{"errors":[{"code":"INVALID_OPTION"}]}`, contract.KindDead, 0},
		{"hubspot", 400, `{"status":"error"}`, contract.KindDead, 0},
		{"airtable", 429, ``, contract.KindRetry, 30 * time.Second},
		{"airtable", 422, `{"error":{"type":"UNKNOWN_FIELD_NAME"}}`, contract.KindPause, 0},
		{"airtable", 422, `{"error":{"type":"INVALID_VALUE_FOR_COLUMN"}}`, contract.KindDead, 0},
		{"notion", 400, notion + `"Place is not a property that exists."}`, contract.KindPause, 0},
		{"notion", 400, notion + `"Could not find property with name or id: Wedding"}`, contract.KindPause, 0},
		{"notion", 400, notion + `"body failed validation: body.properties.Start.date.start should be a date, instead was no property"}`, contract.KindDead, 0},
	} {
		v, _ := verdictOf(t, recipe(t, c.recipe), record.Wedding{}, event.Answer{Status: c.status, Body: []byte(c.body)})
		if v.Kind != c.kind || v.RetryAfter != c.wait {
			t.Errorf("%s, %d %s: %+v, want %v after %v", c.recipe, c.status, c.body, v, c.kind, c.wait)
		}
	}
}

func TestCalendarRecipesAlwaysHaveAnEnd(t *testing.T) {
	t.Parallel()
	const afternoon = "2031-06-14T15:00:00+02:00"
	caldav, outlook := recipe(t, "caldav"), recipe(t, "outlook")
	for _, c := range []struct{ start, end, postponedFrom, caldav, outlook string }{
		{afternoon, "2031-06-15T01:00:00+02:00", "", "DTEND:20310614T230000Z", "2031-06-14T23:00:00"},
		{afternoon, "", "", "DTEND:20310614T140000Z", "2031-06-14T14:00:00"},
		{afternoon, "2031-06-14T09:00:00+02:00", "", "DTEND:20310614T140000Z", "2031-06-14T14:00:00"},
		{"", "", afternoon, "DTEND:20310614T140000Z", "2031-06-14T14:00:00"},
		{"2031-06-14", "", "", "DTEND;VALUE=DATE:20310615", "2031-06-15T00:00:00"},
		{"2031-06-14", "2031-06-16", "", "DTEND;VALUE=DATE:20310617", "2031-06-17T00:00:00"},
		{"2031-06-14", "2031-06-16T18:00:00-07:00", "", "DTEND;VALUE=DATE:20310617", "2031-06-17T00:00:00"},
		{"", "2031-06-16", "", "skipped", "skipped"},
	} {
		w := record.Wedding{Key: "w1", Status: record.Planned, PostponedFrom: c.postponedFrom, Values: map[string]string{"start": c.start, "end": c.end}}
		adaptertest.Has(t, written(t, caldav, "note.added", `{}`, w), c.caldav)
		adaptertest.Has(t, written(t, outlook, "note.added", `{}`, w), c.outlook)
	}
}
