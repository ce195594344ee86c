package deps

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// SystemEvent returns an event that wedsync itself publishes. The event is not nil even if its payload cannot be encoded.
func SystemEvent(id, channel, eventType string, payload any, at time.Time) (*event.Event, error) {
	body, err := event.Encode(payload)
	return &event.Event{
		V: event.Version, ID: id, Channel: channel, Type: eventType, Payload: body,
		OccurredAt: at.UTC(), AcceptedAt: at.UTC(), Source: event.SystemSource, CorrelationID: id,
	}, err
}

// Publish appends a system event, and returns it with its sequence number.
func (c *Common) Publish(ctx context.Context, id, channel, eventType string, payload any, at time.Time) (*event.Event, error) {
	ev, err := SystemEvent(id, channel, eventType, payload, at)
	if err != nil {
		return nil, err
	}
	appended, err := c.Journal.Append(ctx, ev)
	ev.Seq = appended.Seq
	return ev, err
}
