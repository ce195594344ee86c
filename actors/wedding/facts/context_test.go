package facts_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
)

func TestWhatALaterEventChanges(t *testing.T) {
	t.Parallel()
	const chat, own = "client.message", "tasting.booked"
	declared := &event.Intent{Declared: true}
	for name, tt := range map[string]struct {
		eventType           string
		intent              *event.Intent
		payload, fact, want string
	}{
		"context replaces nothing":      {chat, nil, `{"venue":"Barn"}`, facts.Place, "Pier"},
		"context clears nothing":        {chat, nil, `{"cleared":["venue"]}`, facts.Place, "Pier"},
		"context keeps the date":        {chat, nil, `{"ceremonyTime":"2027-09-11T14:00:00Z"}`, facts.Start, "2027-09-04"},
		"context fills no gap":          {chat, nil, `{"venue":"Pier","room":"Deck"}`, facts.Room, ""},
		"declared context":              {chat, declared, `{"venue":"Barn"}`, facts.Place, "Barn"},
		"own type":                      {own, nil, `{"venue":"Barn"}`, facts.Place, "Pier"},
		"declared room without a venue": {own, declared, `{"room":"Deck"}`, facts.Room, "Deck"},
		"update":                        {"timeline.updated", nil, `{"venue":"Barn"}`, facts.Place, "Barn"},
	} {
		log := factstest.Log{Now: now}
		first := log.Event("timeline.updated", `{"venue":"Pier","weddingDate":"2027-09-04"}`)
		later := log.Accept("api", event.Event{Type: tt.eventType, Payload: []byte(tt.payload), Intent: tt.intent})
		if got := merge(first, later).Values()[tt.fact]; got != tt.want {
			t.Errorf("%s: %s is %q, want %q", name, tt.fact, got, tt.want)
		}
	}
}
