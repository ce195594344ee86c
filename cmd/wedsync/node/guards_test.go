package node_test

import (
	"net/http"
	"strings"
	"testing"
)

// wantError sends a request that must fail with a client error that has a text.
func (a agency) wantError(text, request, body string, args ...any) {
	a.t.Helper()
	status, got := a.try(request, body, args...)
	if status < http.StatusBadRequest || status >= http.StatusInternalServerError || !strings.Contains(got, text) {
		a.t.Errorf("%s %.100s: got %d %.300s, want a refusal with %q", request, body, status, got, text)
	}
}

func TestMappingThePlannersEventsNeedsTheScopeThatReadsThem(t *testing.T) {
	t.Parallel()
	const mapping = `{"pattern":%q,"targets":[{"integration":"archive"}]}`
	product := openAgency(t)
	deployer := product.withKey("mappings:read mappings:write", "")
	product.withKey("mappings:write weddings:read", "").call("PUT /api/mappings/answers", mapping, "wedsync:planner:*")
	for _, pattern := range []string{"wedsync:planner:*", "wedsync:planner:agency:{id}:**", "wedsync:reminders:w7", "wedsync:proposals:*"} {
		for _, request := range []string{"POST /api/mappings", "PUT /api/mappings/answers", "PUT /api/mappings/archive"} {
			deployer.wantError("weddings:read", request, mapping, pattern)
		}
	}
	deployer.get("mappings/answers")
	deployer.call("POST /api/mappings", mapping, "wedsync:**")
}

func TestGuardsIgnoreTheSpellingOfAField(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	product.account("hers", "email", "9")
	before := rose.get("settings").text
	for body, text := range map[string]string{
		`{"MESSAGESPERDAY":70}`:           "ask an admin",
		`{"meſſagesPerDay":70}`:           "ask an admin",
		`{"Url":"https://rose.test"}`:     "ask an admin",
		`{"accountS":["hers"]}`:           "not an enabled",
		`{"name":"Rose","Name":"Tulips"}`: "given twice",
	} {
		rose.wantError(text, "PATCH /api/settings", "%s", body)
	}
	if after := rose.get("settings").text; after != before {
		t.Errorf("the settings are now %s", after)
	}
	product.wantError("configuration", "PATCH /api/settings", `{"ACCOUNTS":["hers"]}`)
	product.wantError("setting of agencies", "PATCH /api/settings", `{"ReplyTo":"a@rose.test"}`)
	if got := rose.call("PATCH /api/settings", `{"Name":"Tulips"}`); !strings.Contains(got.text, `"name":"Tulips"`) {
		t.Errorf("after an allowed change, the settings are %s", got.text)
	}

	const preview = `{%s,"mapping":{"id":"m","pattern":"a:*","fields":{"a":"1","A":"2"},"targets":[{"integration":"archive"%s}]}}`
	product.wantError("<= 1000", "POST /api/mappings/preview", preview, `"last":1,"LAST":5000`, "")
	product.wantError("LAST: is given twice", "POST /api/mappings/preview", preview, `"last":1,"LAST":500`, "")
	product.wantError("last: is given twice", "POST /api/mappings/preview", preview, `"last":5000,"last":null`, "")
	product.wantError("Integration: is given twice", "POST /api/mappings/preview", preview, `"last":1`, `,"Integration":"hers"`)
	product.call("POST /api/mappings/preview", preview, `"Last":1`, "")
}
