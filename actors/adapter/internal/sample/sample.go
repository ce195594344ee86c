// Package sample has a sample event of each built-in type.
package sample

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// payloadsJSON is an object with the payload of each event type.
//
//go:embed payloads.json
var payloadsJSON []byte

// Events returns one realistic event of each type. The events never vary, so golden files can rely on them.
func Events(types ...string) []event.Event {
	var payloads map[string]json.RawMessage
	if err := json.Unmarshal(payloadsJSON, &payloads); err != nil {
		panic(err)
	}
	all := make([]event.Event, len(types))
	for i, t := range types {
		payload, ok := payloads[t]
		if !ok {
			panic(fmt.Sprintf("adapter: there is no sample of %s", t))
		}
		at := time.Date(2026, 3, 14, 9, 26, 53, 0, time.UTC)
		all[i] = event.Event{
			V:             event.Version,
			ID:            fmt.Sprintf("019ce0b5-6ac8-7d3e-9a41-5f0c2b7e%04d", i+1),
			Channel:       "supplier:dashboard:42",
			Type:          t,
			Payload:       payload,
			OccurredAt:    at,
			AcceptedAt:    at.Add(120 * time.Millisecond),
			Source:        "client:usr_amelie",
			CorrelationID: "cor_5b21f0",
			TraceParent:   "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
			WeddingID:     "cpl_7Qm2x",
			Seq:           uint64(4711 + i),
		}
	}
	return all
}

// Types returns the sample event types for adapters that accept every type.
func Types() []string {
	return []string{
		event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeGuestCountChanged, event.TypeCapacityChanged,
		event.TypeBookingConfirmed, event.TypeWeddingCancelled,
	}
}

// NoticeTypes returns the sample event types for adapters that write to people.
func NoticeTypes() []string {
	return append(Types(), event.WeddingReminder, event.WeddingConfirmed, event.WeddingDeclined, event.WeddingCallNeeded, event.WeddingPreflight,
		event.WeddingConflict, event.WeddingUpdate, event.WeddingReplied)
}
