package webhook

import (
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// statusIn returns the status that an event implies, for a request that has no stored wedding.
func statusIn(ev *event.Event, p payload.Object) record.Status {
	dateless := !p.Has(payload.CeremonyTime) && !p.Has(payload.WeddingDate)
	switch {
	case cancels(ev.Type):
		return record.Cancelled
	case clears(p, payload.CeremonyTime), ev.Type == event.TypeWeddingDateChanged && dateless && !ev.Undated:
		return record.Postponed
	}
	return record.Planned
}

func cancels(eventType string) bool {
	return eventType == event.TypeWeddingCancelled || eventType == event.TypeBookingCancelled
}

// clears reports whether a payload says that a field no longer has a value.
func clears(p payload.Object, field string) bool {
	var cleared []string
	return p.Has("cleared") && json.Unmarshal(p["cleared"], &cleared) == nil && slices.Contains(cleared, field)
}
