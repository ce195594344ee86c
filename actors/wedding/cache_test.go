package wedding_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestSharedPartsAreDerivedOnceForEachVersion(t *testing.T) {
	t.Parallel()
	const versions = 3
	s := sheetStage(t, saturday, rehearsal(-1))
	runSheets, stated := map[any]bool{}, map[any]bool{}
	for minute := range versions {
		payload := json.RawMessage(fmt.Sprintf(`{"ceremonyTime":"2027-06-12T16:0%d:00+02:00"}`, minute))
		s.now = s.now.Add(time.Minute)
		var copies []event.Content
		for range 2 { // each person gets a separate copy of the event
			s.seq++
			st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
			st.Read(&event.Event{Seq: s.seq, Type: "timeline.updated", Payload: payload, OccurredAt: s.now, AcceptedAt: s.now}, nil)
			s.Merge(s.now, st)
			copies = append(copies, st.Content("w"))
			runSheet := s.Snapshot().Schedule()
			runSheets[runSheet] = true
		}
		for i, person := range []string{florist, dj} {
			invited(s.Snapshot().Brief(person))
			s.deliver(copies[i], fmt.Sprint("email", i+1))
			s.Rows(s)
			runSheet, shared := s.Snapshot().Schedule(), reflect.ValueOf(s.Snapshot().Answerable()).UnsafePointer()
			runSheets[runSheet], stated[shared] = true, true
		}
	}
	if len(runSheets) != versions || len(stated) != versions {
		t.Errorf("%d versions took %d run sheets and %d sets of facts", versions, len(runSheets), len(stated))
	}
}

func TestTheEventThatMappingsSeeIsSharedButCurrent(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, rehearsal(-1))
	expect := func(known, text string) []byte {
		t.Helper()
		payload := s.Snapshot().UsualEvent(facts.Start, known).Payload
		if !strings.Contains(string(payload), text) {
			t.Fatalf("the payload lacks %s: %s", text, payload)
		}
		return payload
	}
	if first, second := expect("", "2027-06-12"), expect("", "2027-06-12"); &first[0] != &second[0] {
		t.Error("the event was encoded twice")
	}
	expect("2027-05-01T11:00:00+02:00", "2027-05-01")

	s.CoupleIDs = []string{"k7"}
	s.Channels = []string{"couple:updates:k7"}
	expect("", `"k7"`)

	moved := &facts.Statement{IDs: []string{"w"}, Source: "api"}
	later := s.now.Add(time.Minute)
	payload := json.RawMessage(`{"ceremonyTime":"2027-06-12T16:05:00+02:00"}`)
	moved.Read(&event.Event{Seq: s.seq + 1, Type: "timeline.updated", Payload: payload, OccurredAt: later, AcceptedAt: later}, nil)
	s.Merge(later, moved)
	expect("", "16:05")
}
