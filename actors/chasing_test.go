package actors_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// state publishes an event of the product a second from now, and waits for its deliveries.
func (c *chasing) state(channel, eventType, fields string) {
	c.t.Helper()
	c.advance(time.Second)
	now := c.now().UTC()
	_, err := c.journal.Append(c.t.Context(), &event.Event{
		V: 1, ID: fmt.Sprint("e", now.UnixNano()), Channel: channel, Type: eventType, OccurredAt: now, AcceptedAt: now, Source: "api",
		Payload: json.RawMessage("{" + fields + "}"),
	})
	c.check(err)
	c.settle()
}

// wantRows checks that all rows of a wedding have a state.
func (c *chasing) wantRows(id string, want tracking.State) {
	c.t.Helper()
	c.settle()
	w, err := c.Weddings().Get(c.t.Context(), id)
	c.check(err)
	for _, row := range c.Weddings().Rows(w) {
		if row.State != want {
			c.t.Errorf("the row %s of %s is %s without %v, want %s", row.ID, id, row.State, row.Missing, want)
		}
	}
}

func (d *desk) wantAccepted(want ...string) {
	d.t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Equal(d.accepted, want) {
		d.t.Errorf("the desk has accepted %q, want %q", d.accepted, want)
	}
}
