package load

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// The nodes send a person or a record an update if no routed event has brought it a change. The plan cannot list these updates,
// because their number depends on timing. The ledger recognizes them by their events in the log.

// unplannedCall is an accepted call that is not in the plan.
type unplannedCall struct {
	id, vendor  string
	eventID     string // empty if the protocol does not carry it
	integration string // empty unless the vendor is a system; see labelURL
	at          time.Time
	wedding     string            // empty if the call's facts cannot be read
	facts       map[string]string // likewise
}

// readUpdates reads the log's event for each update.
func (r *run) readUpdates(ctx context.Context) error {
	couples := r.plan.people.couples
	return forEach(ctx, len(couples), func(ctx context.Context, i int) error {
		wedding := couples[i].id
		_, err := history.Log(ctx, r.nodes[i%len(r.nodes)].api, event.RemindersChannel+wedding, func(data []byte) string {
			var ev event.Event
			if json.Unmarshal(data, &ev) == nil && ev.OwnIntent().Relay != nil {
				r.ledger.noteUpdate(wedding, &ev)
			}
			return ev.ID
		})
		return err
	})
}

// noteUpdate records an update under both of its IDs, because some protocols carry only one of them unchanged.
func (t *ledger) noteUpdate(wedding string, ev *event.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	u := checker.Update{Integration: ev.Intent.Relay.Integration, Wedding: wedding}
	t.updates[ev.ID], t.updates[ev.Intent.Relay.Delivery] = u, u
}

// addUnplanned adds the calls for passed-on events, updates and corrections to a history, and describes any others. The caller must hold t.mu.
func (t *ledger) addUnplanned(h *checker.History) (strange []string) {
	for _, c := range t.unplanned {
		if t.addPassedOnCall(h, &c) {
			continue
		}
		if u := cmp.Or(t.updates[c.id], t.updates[c.eventID]); u.Integration != "" {
			u.At = c.at
			h.Updates = append(h.Updates, u)
			h.Values = appendValues(h.Values, checker.Value{Integration: u.Integration, Wedding: u.Wedding, At: c.at, Current: true}, c.facts)
		} else if c.isCorrection() {
			v := checker.Value{Integration: c.integration, Wedding: c.wedding, At: c.at, Correction: true, Current: true}
			h.Values = appendValues(h.Values, v, c.facts)
		} else {
			strange = append(strange, fmt.Sprintf("%s accepted %s for the event %q, which is not in the plan", c.vendor, c.id, c.eventID))
		}
	}
	return strange
}

// isCorrection reports whether a call can be a correction. Any recipient can need one, because it gets a fact both in events and in
// updates. The node derives a correction's event ID from its delivery ID.
func (c *unplannedCall) isCorrection() bool {
	return len(c.facts) > 0 && !strings.HasPrefix(c.eventID, passedOnPrefix) || c.eventID == "evt_"+strings.TrimPrefix(c.id, "dlv_")
}

// labelURL adds an integration's ID to its URL, if it has one, because nothing else in a correction names its recipient.
func labelURL(in *event.Integration) {
	var settings map[string]any
	must.Do(json.Unmarshal(in.Settings, &settings))
	if url, ok := settings["url"].(string); ok {
		settings["url"] = url + "?" + in.ID
		in.Settings = must.Get(json.Marshal(settings))
	}
}
