package actors_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// heard collects the events that a subscription's handler received.
type heard struct {
	ids  []string
	vars []map[string]string
	more chan struct{} // receives one value per call
	hold chan struct{} // if not nil, the handler blocks on it
}

func (h *heard) handle(_ context.Context, ev *event.Event, vars map[string]string) {
	if h.hold != nil {
		<-h.hold
	}
	h.ids = append(h.ids, fmt.Sprint(ev.ID, "@", ev.Seq))
	h.vars = append(h.vars, vars)
	h.more <- struct{}{}
}

func (h *heard) wait(t *testing.T, count int) {
	t.Helper()
	for i := range count {
		select {
		case <-h.more:
		case <-time.After(testkit.Timeout):
			t.Fatalf("heard %d of %d", i, count)
		}
	}
}

// A subscription receives the events between its start and its stop, once each and in log order.
func TestSubscribe(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.say("supplier:dashboard:1", "before")
	h := &heard{more: make(chan struct{}, 2000), hold: make(chan struct{})}
	stop, err := n.Subscribe("supplier:dashboard:{supplierId}", h.handle)
	if err != nil {
		t.Fatal(err)
	}
	// Block the handler while more than one page of events accumulates in the log.
	const count = 600
	var want []string
	for i := range count {
		want = append(want, fmt.Sprintf("e%d@%d", i, i*3+2))
		n.say(fmt.Sprint("supplier:dashboard:", i%3), fmt.Sprint("e", i))
		n.say("supplier:elsewhere:1", fmt.Sprint("x", i))
		n.say("supplier:dashboard:1:deeper", fmt.Sprint("y", i))
	}
	close(h.hold)
	h.wait(t, count)
	stop()
	n.say("supplier:dashboard:1", "after")
	if fmt.Sprint(h.ids) != fmt.Sprint(want) {
		t.Errorf("heard %v, want %v", h.ids, want)
	}
	for i, vars := range h.vars {
		if vars["supplierId"] != fmt.Sprint(i%3) {
			t.Fatalf("event %d: captured %v", i, vars)
		}
	}
}

// A subscription can name a single channel, and ends when the system stops.
func TestSubscribeToOneChannel(t *testing.T) {
	t.Parallel()
	n := start(t)
	h := &heard{more: make(chan struct{}, 10)}
	if _, err := n.Subscribe("journey:milestone:c.1", h.handle); err != nil {
		t.Fatal(err)
	}
	all := &heard{more: make(chan struct{}, 10)}
	if _, err := n.Subscribe("journey:**", all.handle); err != nil {
		t.Fatal(err)
	}
	n.say("journey:milestone:c.1", "e1")
	n.say("journey:milestone:c.2", "e2")
	h.wait(t, 1)
	all.wait(t, 2)
	if fmt.Sprint(h.ids) != "[e1@1]" || h.vars[0] != nil || fmt.Sprint(all.ids) != "[e1@1 e2@2]" {
		t.Errorf("heard %v, %v; with ** %v", h.ids, h.vars, all.ids)
	}
	var bad *event.ChannelError
	if _, err := n.Subscribe("a:**:b", h.handle); !errors.As(err, &bad) {
		t.Errorf("a wrong pattern: %v", err)
	}
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Subscribe("a", h.handle); err == nil {
		t.Error("a system that is stopped takes a subscription")
	}
}

// Deliver sends an event once without a mapping, and returns a descriptive error if it cannot.
func TestDeliver(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) { c.Direct = false }), newSink(t)
	n.connect("studio", s)
	n.publish("studio", "mapped", 0, 1)
	mapped := &n.history("supplier:dashboard:studio:mapped")[0]
	unmapped := *mapped
	unmapped.ID, unmapped.Channel = "unmapped", "elsewhere"
	done, err := n.journal.Append(t.Context(), &unmapped)
	if err != nil {
		t.Fatal(err)
	}
	unmapped.Seq = done.Seq
	for _, ev := range []*event.Event{mapped, &unmapped, mapped, &unmapped} {
		if d, err := n.Deliver(t.Context(), "studio", ev); err != nil || d.ID != event.DeliveryID(ev.Channel, ev.ID, "studio") {
			t.Errorf("%+v, %v", d, err)
		}
	}
	n.results(2)
	if got := s.receipts(); len(got) != 2 {
		t.Errorf("delivered %+v", got)
	}
	other := *mapped
	other.Type = "nobody.knows_this"
	echo := *mapped
	echo.Via = []string{"studio"}
	nowhere := *mapped
	nowhere.Seq = 0
	for name, c := range map[string]struct {
		id   string
		ev   *event.Event
		want error
	}{
		"unknown": {"gone", mapped, routing.ErrUnknown}, "unsupported": {"studio", &other, contract.ErrUnsupported},
		"came of it": {"studio", &echo, submit.ErrPassedOver}, "not in the log": {"studio", &nowhere, nil},
	} {
		if d, err := n.Deliver(t.Context(), c.id, c.ev); err == nil || c.want != nil && !errors.Is(err, c.want) {
			t.Errorf("%s: %+v, %v, want %v", name, d, err, c.want)
		}
	}
}
