package main

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A replay sends only the newest of a couple's rejected updates. It removes the others and reports them as
// superseded.
func TestReplayOfSeveralUpdatesOfOneCouple(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	begun := d.node.Now().Add(-time.Hour)
	publish := func(id string, minute int) {
		t.Helper()
		_, err := d.node.Ingest.Publish(t.Context(), ingest.Draft{
			ID: id, Channel: "supplier:dashboard:42", Type: "timeline.updated", OccurredAt: begun.Add(time.Duration(minute) * time.Minute), Source: "api",
			Payload: fmt.Appendf(nil, `{"coupleId":%q,"ceremonyTime":"2027-06-12T%d:00:00+02:00"}`, id[:1], 10+minute),
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	fix := d.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 422})
	for i, id := range []string{"a-1", "a-2", "b-1", "a-3"} {
		publish(id, i)
	}
	d.waitDead(4)
	fix()
	out := d.do("dead", "replay", "--all")
	if !strings.HasSuffix(out, "2 replayed, 2 superseded\n") || strings.Count(out, supersededText) != 2 {
		t.Errorf("a replay of all says\n%s", out)
	}
	d.wantAccepted(d.sims.StudioCloud, 2)
	var sent []string
	for _, r := range d.sims.StudioCloud.Received() {
		if r.Taken {
			sent = append(sent, r.EventID)
		}
	}
	if got := fmt.Sprint(sent); got != "[b-1 a-3]" {
		t.Errorf("sent were %s", got)
	}
	if out := d.do("dead"); out != "no dead letters\n" {
		t.Errorf("left are\n%s", out)
	}

	// A single dead letter is sent while the newer updates are dead-lettered too, and is skipped once one has been
	// sent.
	d.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 422, Times: 3})
	for i, id := range []string{"c-1", "c-2", "c-3"} {
		publish(id, i)
	}
	letters := d.waitDead(3).Items
	for _, r := range []struct {
		letter int
		says   string
	}{{0, "replayed"}, {2, "replayed"}, {1, "skipped (" + supersededText + ")"}} {
		seq := strconv.FormatUint(letters[r.letter].Seq, 10)
		if out := d.do("dead", "replay", seq); out != "dead letter "+seq+" "+r.says+"\n" {
			t.Errorf("a replay of c-%d says %s", r.letter+1, out)
		}
	}
}
