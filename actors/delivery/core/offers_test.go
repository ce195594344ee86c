package core_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
)

// The tests in this package cover what package simulation does not reach.

func start() time.Time { return time.Unix(1_700_000_000, 0) }

func routed(channel string, seq uint64) *event.Delivery {
	return &event.Delivery{
		ID: fmt.Sprint(channel, seq), Channel: channel, Integration: "crm", EventSeq: seq, Sequenced: true, AcceptedAt: start(),
	}
}

// all returns the effects of one type.
func all[E core.Effect](effects []core.Effect) (found []E) {
	for _, effect := range effects {
		if e, ok := effect.(E); ok {
			found = append(found, e)
		}
	}
	return found
}

// one returns the only effect of a type.
func one[E core.Effect](t *testing.T, effects []core.Effect) E {
	t.Helper()
	found := all[E](effects)
	if len(found) != 1 {
		t.Fatalf("want one %T in %+v", *new(E), effects)
	}
	return found[0]
}

func wantIDs(t *testing.T, ds []*event.Delivery, want ...string) {
	t.Helper()
	var got []string
	for _, d := range ds {
		got = append(got, d.ID)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got the deliveries %v, want %v", got, want)
	}
}

// route adds one event for each delivery, and returns the link on which Offers looks for the Inbox.
func route(o *core.Offers, ds ...*event.Delivery) (link core.Link) {
	for _, d := range ds {
		for _, offer := range all[core.Offer](o.Step(core.Route{Seq: d.EventSeq, Deliveries: []*event.Delivery{d}}, start())) {
			link = offer.Link
		}
	}
	return link
}

func TestLargeOffersAreSplit(t *testing.T) {
	t.Parallel()
	o := core.NewOffers(0, 1)
	ds := []*event.Delivery{routed("a", 1), routed("a", 2), routed("a", 3)}
	ds[0].Body = make([]byte, 1<<20)
	offers := all[core.Offer](o.Step(core.Reply{Link: route(o, ds...), Restart: 7}, start()))
	if len(offers) != 2 || offers[1].First != 1 {
		t.Fatalf("got %d offers, want two consecutive ones", len(offers))
	}
	wantIDs(t, offers[0].Deliveries, "a1")
	wantIDs(t, offers[1].Deliveries, "a2", "a3")
}

func TestOffersForgetOnlyIdleLinks(t *testing.T) {
	t.Parallel()
	o := core.NewOffers(0, 1)
	busy := route(o, routed("a", 1))
	var last core.Link
	for seq := uint64(2); seq < 5000; seq++ {
		d := routed("a", seq)
		d.Integration = d.ID
		last = one[core.Offer](t, o.Step(core.Reply{Link: route(o, d), Restart: 7}, start())).Link
		one[core.Done](t, o.Step(core.Reply{Link: last, Number: 1, Acks: []uint64{0}}, start()))
	}
	o.Step(core.Tick{}, o.Wake())
	wantIDs(t, one[core.Offer](t, o.Step(core.Reply{Link: busy, Restart: 7}, start())).Deliveries, "a1")
	d := routed("a", 5000)
	d.Integration = last.Integration
	if link := route(o, d); link.Number <= last.Number {
		t.Errorf("the link after %+v is %+v, want a later one", last, link)
	}
}
