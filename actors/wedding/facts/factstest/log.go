// Package factstest makes statements for the tests of a wedding's parts.
package factstest

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Log gives each event the next position, one second after the last.
type Log struct {
	Now time.Time // when the last event was accepted

	seq uint64
}

// Accept returns the statement of an event from a source.
func (l *Log) Accept(source string, ev event.Event) *facts.Statement {
	l.seq++
	l.Now = l.Now.Add(time.Second)
	ev.Seq = l.seq
	ev.Channel = "planning"
	ev.AcceptedAt = l.Now
	ev.OccurredAt = cmp.Or(ev.OccurredAt, l.Now)
	s := &facts.Statement{IDs: []string{"w"}, Source: source}
	s.Read(&ev, nil)
	return s
}

// Event returns the statement of an event from the product.
func (l *Log) Event(eventType, payload string) *facts.Statement {
	return l.Accept("api", event.Event{Type: eventType, Payload: []byte(payload)})
}

// Values returns a statement of some values, by fact, in their stored form.
func (l *Log) Values(values map[string]string) *facts.Statement {
	s := l.Event("timeline.updated", "{}")
	for _, name := range slices.Sorted(maps.Keys(values)) {
		facts.AddFact(s, name, values[name])
	}
	return s
}

// WantFieldError fails the test unless err is about a field, and its reason contains the given text.
func WantFieldError(t *testing.T, err error, field, reason string) {
	t.Helper()
	if invalid, ok := errors.AsType[*event.FieldError](err); !ok || invalid.Field != field || !strings.Contains(invalid.Reason, reason) {
		t.Errorf("the error is %v, want one about %s with %q", err, field, reason)
	}
}
