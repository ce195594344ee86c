package routing

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// checkForwarded returns an error if an owner's integration would publish a system event whose payload a mapping has changed.
func checkForwarded(in *event.Integration, original, mapped *event.Event) error {
	if len(in.Owner) == 0 || !event.IsSystemType(original.Type) || bytes.Equal(original.Payload, mapped.Payload) {
		return nil
	}
	vendor, err := adapter.Lookup(in.Vendor)
	if err != nil || !vendor.Describe().Internal {
		return err
	}
	var settings map[string]string
	if event.Decode(in.Settings, &settings) == nil && strings.TrimSpace(settings["type"]) != "" {
		return nil
	}
	return &contract.EncodeError{
		Reason: original.Type + " is reserved for wedsync's own events; remove the mapping's fields, or set another type in the integration",
	}
}

// changesWedding reports whether a match would forward a built-in update with facts. The participants get those from the wedding, which
// sends each change once, and never an outdated value.
func changesWedding(match registry.Match, ev *event.Event) bool {
	mapped, err := match.Event(ev)
	if err != nil || !facts.IsUpdate(ev.Type) {
		return false
	}
	var st facts.Statement
	st.Read(mapped, nil)
	return !st.IsEmpty()
}

// dryRun is like Route. For a delivery to the participants, it also reads their wedding and returns their channels.
func (r *Router) dryRun(ctx context.Context, match registry.Match, ev *event.Event, now time.Time) (d *event.Delivery, channels []string, skipped string, err error) {
	d, skipped, err = r.Route(match, ev, now)
	if skipped == "" && err == nil && d.Integration == event.ParticipantsID {
		channels, skipped, err = r.Participants(ctx, match, d, ev)
	}
	return d, channels, skipped, err
}

// PublicBody returns a delivery's body as clients may read it. A delivery to another channel carries its event's [event.Originals].
func PublicBody(d *event.Delivery) json.RawMessage {
	var fields map[string]json.RawMessage
	vendor, err := adapter.Lookup(d.Vendor)
	if err != nil || !vendor.Describe().Internal || event.Decode(d.Body, &fields) != nil || fields["originals"] == nil {
		return d.Body
	}
	delete(fields, "originals")
	public, _ := event.Encode(fields) // it has just been decoded
	return public
}
