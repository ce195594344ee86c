package actors_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A backfill resends events in order, once per run, and only to the given integration.
func TestBackfill(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	n, s := start(t), newSink(t)
	n.connect("crm", s)
	n.publish("crm", "a", 0, 310) // more than one part of a run
	n.publish("crm", "b", 0, 2)
	n.publish("other", "a", 0, 1)
	s.wait(t, 312)
	whole := func(b resend.Backfill) (sent int, counts []resend.BackfillCount) {
		for {
			part, err := n.Backfill(t.Context(), "crm", b)
			if err != nil {
				t.Fatal(err)
			}
			sent, counts, b.After = sent+part.Sent, append(counts, part.Events...), part.Next
			if part.Next == 0 {
				return sent, counts
			}
		}
	}
	b := resend.Backfill{Run: "r1", Since: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Second), DryRun: true}
	sent, counts := whole(b)
	want := []resend.BackfillCount{
		{Channel: "supplier:dashboard:crm:a", Type: "timeline.updated", Events: 300},
		{Channel: "supplier:dashboard:crm:a", Type: "timeline.updated", Events: 10},
		{Channel: "supplier:dashboard:crm:b", Type: "timeline.updated", Events: 2},
	}
	if sent != 312 || !slices.Equal(counts, want) {
		t.Fatalf("the dry run says %d: %+v", sent, counts)
	}
	b.DryRun = false
	for range 2 { // repeat the request, as if the first response had been lost
		if sent, _ := whole(b); sent != 312 {
			t.Fatalf("%d are sent", sent)
		}
	}
	b.Run = "r2"
	whole(b)
	got := s.wait(t, 3*312)
	n.emptied()
	ids, lanes := map[string]bool{}, map[string][]string{}
	for _, r := range got {
		ids[r.id] = true
		lanes[r.note[:1]] = append(lanes[r.note[:1]], r.note)
	}
	if calls := len(s.receipts()); calls != 3*312 || len(ids) != calls {
		t.Errorf("%d calls with %d ids", calls, len(ids))
	}
	for lane, notes := range lanes {
		if third := len(notes) / 3; !slices.Equal(notes[:third], notes[third:2*third]) || !slices.Equal(notes[:third], notes[2*third:]) {
			t.Errorf("lane %s came in another order: %v", lane, notes)
		}
	}
	if _, err := n.Backfill(t.Context(), "nobody", b); !errors.Is(err, routing.ErrUnknown) {
		t.Errorf("to nobody: %v", err)
	}
}

// Backfills and replays skip an event if the recipient has since received newer values of everything in it.
func TestResendSkipsSupersededEvents(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	s.answers(always(400))
	n.connect("crm", s)
	begin := time.Now().UTC().Add(-time.Hour)
	move := func(id string, age int) {
		at := begin.Add(time.Duration(age) * time.Minute)
		_, err := n.journal.Append(t.Context(), &event.Event{
			V: event.Version, ID: id, Channel: "supplier:dashboard:crm:a", Type: "timeline.updated", Source: "api", WeddingID: "c1",
			Payload: json.RawMessage(fmt.Sprintf(testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-09-04T1%d:00:00+02:00","notes":"moved"}`), age)), OccurredAt: at, AcceptedAt: at,
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	move("first", 1)
	move("second", 2)
	letter := n.letters(2)[0]
	s.answers(always(200))
	until := begin.Add(3 * time.Minute)
	if part, err := n.Backfill(t.Context(), "crm", resend.Backfill{Run: "r", Since: begin, Until: until}); err != nil || part.Sent != 2 || part.Superseded != 0 {
		t.Errorf("before anything newer: %+v, %v", part, err)
	}
	move("third", 4)
	s.wait(t, 3)
	if part, err := n.Backfill(t.Context(), "crm", resend.Backfill{Run: "r2", Since: begin, Until: until}); err != nil || part.Sent != 0 || part.Superseded != 2 {
		t.Errorf("after something newer: %+v, %v", part, err)
	}
	if _, err := n.Replay(t.Context(), letter.Seq); !errors.Is(err, submit.ErrSuperseded) {
		t.Errorf("replayed all the same: %v", err)
	}
	if left := n.letters(1); len(left) != 1 || left[0].Seq == letter.Seq {
		t.Errorf("of the dead letters %+v are left, want the second's", left)
	}
	if got := s.wait(t, 3); len(got) != 3 {
		t.Errorf("sent were %+v", got)
	}
}
