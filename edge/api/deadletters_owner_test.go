package api_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// An integration that changes owners does not bring along the previous owner's dead letters.
func TestNewOwnerDoesNotSeeEarlierDeadLetters(t *testing.T) {
	t.Parallel()
	n, keys, _, _ := populated(t)
	must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{
		V: event.Version, DiedAt: time.Now(),
		Event:    event.Event{V: event.Version, ID: "e", Channel: "supplier:dashboard:alpha", Payload: json.RawMessage(`{"supplierId":"alpha"}`)},
		Delivery: event.Delivery{V: event.Version, ID: "dlv_earlier", Integration: "alpha-crm", Channel: "supplier:dashboard:alpha", Body: json.RawMessage(`{}`)},
	}))
	sees := func(who string, want bool, header ...string) {
		t.Helper()
		for _, path := range []string{"/api/dead-letters", "/api/dead-letters/5"} {
			if a := n.do(t, "GET", path, "", header...); strings.Contains(a.body, "dlv_earlier") != want {
				t.Errorf("%s gets %s: %d %s", who, path, a.status, a.body)
			}
		}
	}
	sees("the first owner", true, as(keys["alpha"])...)
	into[integration](t, n.do(t, "PUT", "/api/integrations/alpha-crm", strings.Replace(crm, `"42"`, `"beta"`, 1)))
	sees("the new owner", false, as(keys["beta"])...)
	sees("the admin", true)
}
