package actors_test

import (
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// changeOn appends the nth change of a wedding to some lanes of an integration.
func (n *node) changeOn(id string, lanes []string, couple string, nth int, ceremony time.Time) {
	n.t.Helper()
	now := n.now().UTC()
	copies := make([]*event.Event, len(lanes))
	for i, lane := range lanes {
		copies[i] = &event.Event{
			V: event.Version, ID: fmt.Sprint(couple, "-", nth), Channel: "supplier:dashboard:" + id + ":" + lane, Type: "timeline.updated",
			Payload:   fmt.Appendf(nil, `{"coupleId":%q,"ceremonyTime":%q,"notes":"%s/%d"}`, couple, ceremony.Format(time.RFC3339), lanes[0], nth),
			WeddingID: couple, Copies: len(lanes), OccurredAt: now, AcceptedAt: now, Source: "api",
		}
	}
	if _, err := n.journal.AppendAll(n.t.Context(), copies); err != nil {
		n.t.Fatal(err)
	}
}

// withoutShards lets a backlog build up, as while a node is down.
func (n *node) withoutShards(publish func()) {
	n.t.Helper()
	n.placement.set("")
	n.awaitNoShards()
	publish()
	n.placement.set(n.name)
}

func TestLongBacklogLetsTodaysWeddingPass(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	const studios, lanes, each = 20, 400, 20 // more than the shards read in advance
	n, s := start(t), newSink(t)
	for i := range studios {
		n.connect(fmt.Sprint("s", i), s)
	}
	today, later := time.Now().Add(3*time.Hour), time.Now().AddDate(0, 6, 0)
	n.withoutShards(func() {
		for i := range lanes * each {
			lane := fmt.Sprint("l", i%lanes)
			n.changeOn(fmt.Sprint("s", i%studios), []string{lane}, "couple-"+lane, i/lanes, later)
		}
		n.changeOn("s1", []string{"shared"}, "couple-last", 0, later)
		n.changeOn("s0", []string{"own"}, "today1", 0, today)
		n.changeOn("s1", []string{"shared"}, "today2", 1, today)
	})
	for i := range each { // each wait has its own timeout
		s.wait(t, i*lanes)
	}
	got := s.wait(t, lanes*each+3)
	inOrder(t, got)
	for _, note := range []string{"own/0", "shared/1"} {
		if at := slices.IndexFunc(got, func(r receipt) bool { return r.note == note }); at > len(got)*2/3 {
			t.Errorf("the urgent change %s arrived as number %d of %d", note, at, len(got))
		}
	}
}

func TestChangeFromABacklogIsMergedOnce(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const changes = 40
	n, s := start(t), newSink(t)
	lanes := []string{"a", "b", "c", "d", "e", "f", "g", "h"}
	var merges atomic.Int64
	read := make(chan struct{}) // otherwise one shard could finish before the other starts
	n.RewriteCommands(func(c keeper.Command) (keeper.Command, error) {
		if _, ok := c.(*keeper.Apply); ok {
			merges.Add(1)
			<-read
		}
		return c, nil
	})
	n.connect("studio", s)
	n.withoutShards(func() {
		for i := range changes {
			n.changeOn("studio", lanes, fmt.Sprint("couple-", i), 0, time.Now().AddDate(0, 6, 0))
		}
	})
	n.awaitShards()
	testkit.EventuallyEqual(t, "the shards to read the backlog", nil, func() error { return n.journal.CaughtUp(t.Context()) })
	close(read)
	n.results(changes * len(lanes))
	if got := merges.Load(); got > changes+changes/2 { // the first changes start before all their copies are read
		t.Errorf("%d changes on %d channels took %d merges", changes, len(lanes), got)
	}
}

func TestHangingVendorLeavesTheWindowOpen(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const count = 600 // several windows
	n, hanging, quick := start(t), newSink(t), newSink(t)
	release := make(chan struct{})
	hanging.answers(func(receipt) int {
		<-release
		return http.StatusOK
	})
	defer close(release)
	n.connect("hanging", hanging, func(in *event.Integration) { in.Limits.Timeout = event.Duration(10 * time.Minute) })
	n.connect("quick", quick)
	n.publish("hanging", "a", 0, count)
	n.publish("quick", "b", 0, 10)
	inOrder(t, quick.wait(t, 10))
	n.health("hanging", func(h event.Health) bool { return h.Queued >= count-1 })
}
