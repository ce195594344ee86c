package reminders

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
)

const (
	// settledWithin is a time within which every change of a wedding settles.
	settledWithin = time.Minute
	// relayedPage is the number of a wedding's updates that are read per request.
	relayedPage = 256
)

// Relayed returns the updates that bring an event's change to recipients whom it was not routed to. The deliveries have only
// the fields that identify them. One without an ID is due, but has not been created yet.
func (d *Dispatcher) Relayed(ctx context.Context, ev *event.Event) (updates []*event.Delivery, err error) {
	w, err := d.Weddings.Previewer().Applied(ctx, ev)
	if w == nil || err != nil {
		return nil, err
	}
	// A notice stays in its wedding until its event is in the log, so reading them in this order misses none.
	if updates, err = d.createdFor(ctx, w, ev); err != nil {
		return nil, err
	}
	if len(w.Unsettled) > 0 {
		w.BringUpToDate(d.Weddings.Directory(), d.Now().Add(settledWithin))
	}
	for _, n := range w.Notices {
		isCreated := func(dl *event.Delivery) bool { return dl.ID == deliveryID(w, n) }
		if n.News != nil && includes(n.News.Causes, ev) && !slices.ContainsFunc(updates, isCreated) {
			updates = append(updates, &event.Delivery{Channel: keeper.ChannelOf(event.RemindersChannel, w.ID), Integration: n.To.Integration, Recipient: n.To.To})
		}
	}
	return updates, nil
}

// createdFor returns the updates in the log that an event has caused.
func (d *Dispatcher) createdFor(ctx context.Context, w *wedding.Wedding, cause *event.Event) (updates []*event.Delivery, err error) {
	if w.Notified == 0 {
		return nil, nil
	}
	for _, id := range append([]string{w.ID}, w.Aliases...) {
		for after, more := cause.Seq, true; more; {
			entries, err := d.Journal.History(ctx, keeper.ChannelOf(event.RemindersChannel, id), after, relayedPage)
			if err != nil {
				return nil, err
			}
			more = len(entries) == relayedPage
			for _, e := range entries {
				after = e.Seq
				var ev event.Event
				_ = event.Decode(e.Data, &ev) // a damaged event has no intent
				if relay := ev.OwnIntent().Relay; relay != nil && includes(relay.Causes, cause) {
					updates = append(updates, &event.Delivery{
						ID: relay.Delivery, EventID: ev.ID, Channel: ev.Channel, Integration: relay.Integration, AcceptedAt: ev.AcceptedAt,
					})
				}
			}
		}
	}
	return updates, nil
}

func includes(causes []event.Cause, ev *event.Event) bool {
	return slices.Contains(causes, event.Cause{ID: ev.ID, Type: ev.Type})
}
