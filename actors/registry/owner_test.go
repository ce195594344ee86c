package registry_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// An event that names only other owners is not for the integration.
func TestEventOwnership(t *testing.T) {
	t.Parallel()
	n := start(t)
	put(t, n.Registry, studio("florist", "rosa"))
	put(t, n.Registry, studio("band", "swing"))
	if _, err := n.PutMapping(t.Context(), event.Mapping{
		ID: "boards", Pattern: "boards:{supplierId}:*", Types: []string{"board.changed"}, Targets: []event.Target{{Category: event.PhotographyCRM}},
	}); err != nil {
		t.Fatal(err)
	}
	supplier, couple := map[string]string{"supplierId": "rosa"}, map[string]string{"coupleId": "c9"}
	for _, c := range []struct {
		channel, payload string
		owner            map[string]string
		wedding          string
		of               string // the other owner; empty if the event belongs to the integration's owner or to no owner
	}{
		{"supplier:news:rosa", `{}`, supplier, "", ""},
		{"supplier:news:31", `{}`, supplier, "", "supplierId 31"},
		{"suppliers:31:news", `{}`, supplier, "", "supplierId 31"},
		{"supplier:news:swing", `{}`, supplier, "", "supplierId swing"}, // known as the owner of an integration
		{"supplier:news:everybody", `{}`, supplier, "", ""},
		{"boards:tom:2", `{}`, supplier, "", "supplierId tom"}, // as a mapping captures it, for whatever types
		{"boards:rosa:2", `{}`, supplier, "", ""},
		{"venue:news:31", `{}`, supplier, "", ""},
		{"couple:c8:news", `{}`, couple, "", "coupleId c8"},
		{"couple:c9:news", `{"coupleId":"c9"}`, couple, "w9", ""},
		{"venue:news:31", `{"supplierId":"tom"}`, supplier, "", "supplierId tom"},
		{"venue:news:31", `{"supplierId":31}`, supplier, "", "supplierId 31"},
		{"venue:news:31", `{"supplier\u0049d":"tom"}`, supplier, "", "supplierId tom"},
		{"supplier:news:rosa", `{"supplierId":"tom"}`, supplier, "", "supplierId tom"},
		{"venue:news:31", `{"supplierId":"rosa"}`, supplier, "", ""},
		{"venue:news:31", `{"supplierId":null,"schedule":[{"supplierId":"tom"}]}`, supplier, "", ""}, // others take part in a wedding
		{"venue:news:31", `{}`, couple, "c8", "coupleId c8"},
		{"supplier:news:31", `{"supplierId":31}`, nil, "", ""}, // for everybody
	} {
		ev := &event.Event{Channel: c.channel, Type: "a.b", Payload: json.RawMessage(c.payload), WeddingID: c.wedding}
		if got := n.NotFor(ev, &event.Integration{Owner: c.owner}, nil); got != c.of {
			t.Errorf("%s %s to %v: of %q, want %q", c.channel, c.payload, c.owner, got, c.of)
		}
	}
	// If nothing else identifies the owner, the integration's channel template does.
	own := event.Integration{Owner: supplier, Channel: "supplier:wall:{supplierId}"}
	for channel, of := range map[string]string{"supplier:wall:meadow": "supplierId meadow", "supplier:wall:rosa": "", "supplier:hall:meadow": ""} {
		if got := n.NotFor(&event.Event{Channel: channel, Type: "a.b", Payload: json.RawMessage(`{}`)}, &own, nil); got != of {
			t.Errorf("%s: of %q, want %q", channel, got, of)
		}
	}
	for pattern, of := range map[string]string{
		"supplier:news:31": "31", "supplier:31:*": "31", "boards:tom:2": "tom", "supplier:news:rosa": "", "supplier:news:*": "", "supplier:{supplierId}:31": "", "**": "",
	} {
		wrong := n.Unreachable(&event.Mapping{Pattern: pattern, Targets: []event.Target{{Category: event.VenueManagement}, {Integration: "florist"}, {Integration: "nobody"}}})
		switch {
		case of == "" && len(wrong) == 0:
		case len(wrong) != 1 || of == "" || wrong[0].Field != "targets[1]" || !strings.Contains(wrong[0].Reason, "to "+of):
			t.Errorf("%s to rosa's: %v, want %q", pattern, wrong, of)
		}
	}
}
