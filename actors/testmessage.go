package actors

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// ErrUntestable means that the integration has no external vendor or no sample to test with.
var ErrUntestable = errors.New("actors: cannot send a test message")

// Test sends one of the adapter's sample events to an integration's vendor and returns the attempt. The vendor
// receives a real message. The call bypasses the log, the circuit breaker, rate limits and pauses, and is not
// recorded. An empty eventType selects the first sample.
//
// Test returns ErrUnknown if the integration does not exist, and ErrUntestable if there is no sample of that type
// or the integration publishes to a wedsync channel. It can also return an error from building the message, such
// as an *adapter.SettingsError.
func (s *System) Test(ctx context.Context, id, eventType string) (event.Attempt, error) {
	entry, ok := s.cfg.Registry.Lookup(id)
	if !ok {
		return event.Attempt{}, fmt.Errorf("%w: %q", ErrUnknown, id)
	}
	in := &entry.Integration
	a, err := adapter.Lookup(in.Vendor)
	if err != nil {
		return event.Attempt{}, err
	}
	ev, err := sampleOf(a.Describe(), eventType)
	if err != nil {
		return event.Attempt{}, err
	}
	addressToOwner(&ev, in.Owner)
	return s.Tell(ctx, entry, ev)
}

// Tell is like Test, but sends the given event. The integration does not have to be stored.
func (s *System) Tell(ctx context.Context, entry *registry.Entry, ev event.Event) (event.Attempt, error) {
	in, now := &entry.Integration, s.cfg.Now().UTC()
	ev.V, ev.ID, ev.OccurredAt, ev.AcceptedAt = event.Version, "test-"+uuid.NewString(), now, now
	d := routing.NewDelivery(&ev, in, in.Owner, now)
	var err error
	if d.Body, err = routing.Encode(registry.Match{Entry: entry}, &ev); err != nil {
		return event.Attempt{}, fmt.Errorf("actors: test of %s: %w", in.ID, err)
	}
	conn, err := entry.Callable()
	if err != nil {
		return event.Attempt{}, err
	}
	timeout := time.Duration(in.Limits.Timeout)
	if timeout == 0 {
		timeout = s.cfg.Timeout
	}
	attempt, _, _ := s.exchange(ctx, conn, d, timeout)
	attempt.Number = 1
	return attempt, nil
}

// addressToOwner replaces the owner IDs in a sample with the integration's own, so that the vendor never sees another owner.
func addressToOwner(ev *event.Event, owner map[string]string) {
	if id := owner["supplierId"]; id != "" {
		ev.Channel = "supplier:dashboard:" + id
	}
	var payload map[string]any
	if len(owner) == 0 || json.Unmarshal(ev.Payload, &payload) != nil {
		return
	}
	for name, id := range owner {
		if _, names := payload[name]; names {
			payload[name] = id
		}
	}
	ev.Payload, _ = json.Marshal(payload) // cannot fail: the value was decoded from JSON
}

func sampleOf(vendor adapter.Description, eventType string) (event.Event, error) {
	if vendor.Internal {
		return event.Event{}, fmt.Errorf("%w: %s publishes to a wedsync channel, where users would see the sample; use a preview instead", ErrUntestable, vendor.Vendor)
	}
	for _, ev := range vendor.Samples {
		if eventType == "" || ev.Type == eventType {
			return ev, nil
		}
	}
	var types []string
	for _, ev := range vendor.Samples {
		types = append(types, ev.Type)
	}
	return event.Event{}, fmt.Errorf("%w: %s has no sample of type %.80q; available types: %v", ErrUntestable, vendor.Vendor, eventType, types)
}
