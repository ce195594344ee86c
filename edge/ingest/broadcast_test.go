package ingest_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

func broadcast(id string, channels ...string) ingest.Broadcast {
	d := draft(`{"coupleId":"c7","n":"<b>1</b>"}`)
	d.ID = id
	return ingest.Broadcast{Draft: d, Channels: channels}
}

func TestOneEventOnSeveralChannels(t *testing.T) {
	t.Parallel()
	log := &memoryLog{}
	in := newIngest(t, ingest.Config{Log: log})
	o := in.PublishAll(t.Context(), []ingest.Broadcast{broadcast("", "couple:updates:7", "supplier:dashboard:1", "supplier:dashboard:2")})[0]
	if o.Refused != nil || o.ID == "" || len(o.Receipts) != 3 {
		t.Fatalf("%+v", o)
	}
	all := log.all()
	for i, channel := range []string{"couple:updates:7", "supplier:dashboard:1", "supplier:dashboard:2"} {
		ev := all[o.Receipts[i].Seq-1]
		if ev.Channel != channel || ev.ID != o.ID || ev.WeddingID != "c7" || string(ev.Payload) != `{"coupleId":"c7","n":"1"}` {
			t.Errorf("%+v", ev)
		}
	}
	again := in.PublishAll(t.Context(), []ingest.Broadcast{broadcast(o.ID, "couple:updates:7", "supplier:dashboard:3")})[0]
	if again.Refused != nil || !again.Receipts[0].Duplicate || again.Receipts[1].Duplicate || len(log.all()) != 4 {
		t.Errorf("what was missing is not added: %+v", again)
	}
}

// One invalid channel keeps the event off all of its channels, but does not affect other events.
func TestABroadcastIsOnAllChannelsOrNone(t *testing.T) {
	t.Parallel()
	for code, wrong := range map[string]ingest.Broadcast{
		problem.ChannelWildcard: broadcast("", "a:1", "a:*"),
		problem.ChannelReserved: broadcast("", "a:1", event.HealthChannel+"x"),
		problem.ChannelInvalid:  broadcast(""),
		problem.IDInvalid:       broadcast("a b", "a:1", "a:2"),
	} {
		log := &memoryLog{}
		in := newIngest(t, ingest.Config{Log: log})
		o := in.PublishAll(t.Context(), []ingest.Broadcast{wrong, broadcast("good", "a:1")})
		if o[0].Refused == nil || o[0].Refused.Code != code || o[0].Receipts != nil {
			t.Errorf("%s: %+v", code, o[0])
		}
		if all := log.all(); o[1].Refused != nil || len(all) != 1 || all[0].ID != "good" {
			t.Errorf("%s: the other event: %+v, %d in the log", code, o[1], len(all))
		}
	}
}

// A broadcast counts toward the rate limit once per channel, and is accepted or rejected as a whole.
func TestABroadcastCountsOnceForEachChannel(t *testing.T) {
	t.Parallel()
	log := &memoryLog{}
	in := newIngest(t, ingest.Config{Log: log, PerSecond: 5})
	three := broadcast("", "a:1", "a:2", "a:3")
	two := broadcast("", "a:1", "a:2")
	three.Sender, two.Sender = "key:x", "key:x"
	o := in.PublishAll(t.Context(), []ingest.Broadcast{three, three, two})
	if o[0].Refused != nil || o[1].Refused == nil || o[1].Refused.Code != problem.PublishLimited || o[2].Refused != nil || len(log.all()) != 5 {
		t.Errorf("%+v", o)
	}
}

// After an event that the log did not confirm, later events on that channel are not stored.
func TestOrderIsPreservedAfterAFailure(t *testing.T) {
	t.Parallel()
	log := &failing{at: "e2"}
	in := newIngest(t, ingest.Config{Log: log})
	var all []ingest.Broadcast
	for i := range 5 {
		all = append(all, broadcast(fmt.Sprint("e", i), "a:1", fmt.Sprint("b:", i)))
	}
	for i, o := range in.PublishAll(t.Context(), all) {
		if refused := o.Refused != nil; refused != (i >= 2) || o.ID != all[i].ID || refused && (o.Refused.Code != problem.LogUnavailable || o.Refused.RetryAfter == 0) {
			t.Errorf("%d: %+v", i, o)
		}
	}
	log.at = ""
	for i, o := range in.PublishAll(t.Context(), all[2:]) {
		if o.Refused != nil {
			t.Errorf("%d again: %v", i, o.Refused)
		}
	}
	var ids []string
	for _, ev := range log.all() {
		if ev.Channel == "a:1" {
			ids = append(ids, ev.ID)
		}
	}
	if !slices.Equal(ids, []string{"e0", "e1", "e2", "e3", "e4"}) {
		t.Errorf("in the log: %v", ids)
	}
}

// failing is a log that does not confirm one event on the channel a:1.
type failing struct {
	memoryLog
	at string
}

func (l *failing) Append(ctx context.Context, ev *event.Event) (journal.Appended, error) {
	if ev.ID == l.at && ev.Channel == "a:1" {
		return journal.Appended{}, journal.ErrUnavailable
	}
	return l.memoryLog.Append(ctx, ev)
}

func (l *failing) AppendAll(ctx context.Context, events []*event.Event) ([]journal.Appended, error) {
	return appendEach(ctx, l, events)
}

// BenchmarkPublishAll measures the cost per event in a list, without the log.
func BenchmarkPublishAll(b *testing.B) {
	in := newIngest(b, ingest.Config{Log: nowhere{}})
	all := make([]ingest.Broadcast, 500)
	for i := range all {
		all[i] = ingest.Broadcast{Draft: draft(plain300), Channels: []string{fmt.Sprint("couple:updates:", i%50)}}
	}
	b.ReportAllocs()
	for b.Loop() {
		in.PublishAll(b.Context(), all)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(all)), "ns/event")
}
