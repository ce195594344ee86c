package journal_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
)

// An id counts as known only after its event is appended. A bare claim does not count, for this release or for
// an earlier one.
func TestClaims(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		seen, ev := bucket(t, j, "seen"), newEvent("venue:capacity:7")
		for range 2 { // the second claim follows a crash
			if seq, known, err := seen.Claim(t.Context(), ev.ID, ev.Channel); err != nil || known {
				t.Fatalf("a new id: %d, %v, %v", seq, known, err)
			}
		}
		if _, err := seen.Get(t.Context(), ev.ID); !isNotFound(err) {
			t.Errorf("another release sees the claim: %v", err)
		}
		for range 70 { // more than the search reads at once
			mustAppend(t, j, newEvent(ev.Channel))
		}
		at := mustAppend(t, j, ev)
		mustAppend(t, j, newEvent(ev.Channel))
		for id, want := range map[string]uint64{ev.ID: at.Seq, "another": 0} {
			if seq, err := j.AppendedSince(t.Context(), ev.Channel, id, time.Now().Add(-time.Minute)); err != nil || seq != want {
				t.Errorf("%s is found at %d, %v; want %d", id, seq, err, want)
			}
		}
		if seq, err := j.AppendedSince(t.Context(), ev.Channel, ev.ID, time.Now().Add(time.Minute)); err != nil || seq != 0 {
			t.Errorf("what came before is found at %d, %v", seq, err)
		}
		if _, err := seen.Put(t.Context(), ev.ID, strconv.AppendUint(nil, at.Seq, 10)); err != nil {
			t.Fatal(err)
		}
		if seq, known, err := seen.Claim(t.Context(), ev.ID, ev.Channel); err != nil || !known || seq != at.Seq {
			t.Errorf("the event is known at %d, %v, %v; want %d", seq, known, err, at.Seq)
		}
		// An earlier release stores an event's id with Create.
		if _, _, err := seen.Claim(t.Context(), "old", ev.Channel); err != nil {
			t.Fatal(err)
		}
		if _, err := seen.Create(t.Context(), "old", []byte("1")); err != nil {
			t.Errorf("another release keeps the id: %v", err)
		}
	})
}
