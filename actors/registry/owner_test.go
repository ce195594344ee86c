package registry_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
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
	everybody := event.Mapping{ID: "news", Pattern: "supplier:news:everybody", Shared: true, Targets: []event.Target{{Integration: "band"}}}
	if _, err := n.PutMapping(t.Context(), everybody); err != nil {
		t.Fatal(err)
	}
	if _, err := n.PutMapping(t.Context(), event.Mapping{ID: "slip", Pattern: "supplier:dashboard:swing", Shared: true, Targets: everybody.Targets}); err != nil {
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
		{"supplier:dashboard:31", `{}`, supplier, "", "supplierId 31"},
		{"supplier:dashboard:tom", `{}`, supplier, "", "supplierId tom"},
		{"supplier:dashboard:tom:rosa", `{}`, supplier, "", "supplierId tom"},
		{"supplier:v2:dashboard:rosa", `{}`, supplier, "", ""},
		{"supplier:rosa:dashboard:invoices", `{}`, supplier, "", ""},
		{"supplier:tom:dashboard:invoices", `{}`, supplier, "", "supplierId tom or invoices"},
		{"suppliers:tom:news", `{}`, supplier, "", "supplierId tom or news"},
		{"supplier:news:everybody", `{}`, supplier, "", ""}, // it is shared
		{"supplier:news:everybody", `{"supplierId":"tom"}`, supplier, "", "supplierId tom"},
		{"supplier:dashboard:swing", `{}`, supplier, "", "supplierId swing"}, // an owner's channel cannot be shared
		{"venue:dashboard:mill", `{}`, map[string]string{"venueId": "oak"}, "", "venueId mill"},
		{"couple:updates:miller", `{}`, couple, "", "coupleId miller"},
		{"boards:tom:2", `{}`, supplier, "", "supplierId tom"}, // as a mapping captures it, for whatever types
		{"boards:rosa:2", `{}`, supplier, "", ""},
		{"venue:news:31", `{}`, supplier, "", ""},
		{"couple:c8:news", `{}`, couple, "", "coupleId c8 or news"},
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
	own := event.Integration{Owner: supplier, Channel: "wall:{supplierId}"}
	for channel, of := range map[string]string{"wall:meadow": "supplierId meadow", "wall:rosa": "", "hall:meadow": ""} {
		if got := n.NotFor(&event.Event{Channel: channel, Type: "a.b", Payload: json.RawMessage(`{}`)}, &own, nil); got != of {
			t.Errorf("%s: of %q, want %q", channel, got, of)
		}
	}
	for pattern, of := range map[string]string{
		"supplier:dashboard:tom:*": "tom", "supplier:31:news": "31", "supplier:news:everybody": "",
		"boards:tom:2": "tom", "supplier:news:rosa": "", "supplier:news:*": "", "supplier:{supplierId}:31": "", "**": "",
	} {
		wrong := n.Unreachable(&event.Mapping{Pattern: pattern, Targets: []event.Target{{Category: event.VenueManagement}, {Integration: "florist"}, {Integration: "nobody"}}})
		switch {
		case of == "" && len(wrong) == 0:
		case len(wrong) != 1 || of == "" || wrong[0].Field != "targets[1]" || !strings.Contains(wrong[0].Reason, "to "+of):
			t.Errorf("%s to rosa's: %v, want %q", pattern, wrong, of)
		}
	}
}

func TestOnlyAnAdminSharesOneChannel(t *testing.T) {
	t.Parallel()
	targets := []event.Target{{Integration: "florist"}}
	for want, m := range map[string]event.Mapping{
		"supplier:dashboard:* can match":            {Pattern: "supplier:dashboard:*"},
		"supplier:dashboard:{supplierId} can match": {Pattern: "supplier:dashboard:{supplierId}"},
		"only a key without an owner":               {Pattern: "supplier:dashboard:rosa", ChargedTo: "supplierId=rosa"},
	} {
		m.ID, m.Shared, m.Targets = "news", true, targets
		if err := m.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

// oneWedding is an index that has only the wedding of the couple lena.
type oneWedding struct{ registry.Weddings }

func (oneWedding) Has(name event.WeddingName) bool { return name.ID == "lena" }

func TestOnlyAnUnresolvedChannelMayNameANewWedding(t *testing.T) {
	t.Parallel()
	r, _, _ := inMemory(t)
	r.UseWeddings(oneWedding{})
	putMapping(t, r, "menus", "couple:menus:{coupleId}", nil, event.Target{Category: event.PhotographyCRM})
	for channel, want := range map[string]bool{
		"couple:plans:noor":   true,
		"couple:plans:lena":   false,
		"couple:menus:noor":   false,
		"couple:updates:noor": false,
		"supplier:jobs:noor":  false,
	} {
		if got := r.Owners.MayNameNewWedding(channel); got != want {
			t.Errorf("MayNameNewWedding(%q) = %t, want %t", channel, got, want)
		}
	}
}
