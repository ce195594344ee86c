package keeper

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// The Keeper appends the updates of the channels itself, so that no patch comes between reading a value and publishing it. A change
// is stored before it is passed on, so whoever routes those events finds it in the wedding.

const (
	// channelRetry is the pause after the log has refused a wedding's updates.
	channelRetry = 5 * time.Second
	// routingCheck is how long a wedding waits for one of its events to be routed, before it asks the log whether that has happened.
	// The event may have been erased, or routed while the wedding was unavailable. The waits between further checks double.
	routingCheck = 5 * time.Second
	// longestRoutingWait is how long after its last change a wedding makes its repairs although a channel is still behind.
	longestRoutingWait = 10 * time.Minute
)

// updateChannels publishes the updates that are due, and stops waiting for the events that will not be routed any more.
func (k *Keeper) updateChannels(ctx context.Context) error {
	if len(k.w.Unrouted) > 0 && !k.Now().Before(k.checkRoutingAt) {
		if err := k.checkRouting(ctx); err != nil {
			return err
		}
	}
	if next := k.w.ChannelUpdates().NextAt(); !next.IsZero() && !next.After(k.Now()) {
		if err := k.verify(ctx); err != nil {
			return err
		}
	}
	k.publishUpdates(ctx)
	return nil
}

// checkRouting notes how far the channels with the wedding's unrouted events have been routed.
func (k *Keeper) checkRouting(ctx context.Context) error {
	waited := k.Now().Sub(k.w.Changed)
	if waited > longestRoutingWait {
		k.w.Unrouted = nil
	}
	for channel, seq := range k.w.Unrouted {
		oldest, err := k.Journal.Routing.Unrouted(ctx, []string{channel}, 1)
		if err != nil {
			return err
		}
		if len(oldest) == 0 || oldest[0].Seq > seq {
			k.w.ChannelUpdates().RoutedUpTo(channel, seq)
		}
	}
	k.checkRoutingAt = k.Now().Add(max(routingCheck, waited))
	return nil
}

// publishUpdates publishes the updates that are due. The wedding in memory must be current. If the log fails, they stay due, because
// the other commands that share the write must not fail.
func (k *Keeper) publishUpdates(ctx context.Context) {
	if k.Now().Before(k.retryChannelsAt) {
		return
	}
	updates, events, err := k.dueEvents(k.w, k.Now(), func(cause event.Stamp) (*event.Event, error) { return k.Journal.EventAt(ctx, cause.Seq) })
	if err == nil && len(events) > 0 {
		err = k.appendUpdates(ctx, updates, events)
	}
	if err != nil {
		k.Log.Warn().Err(err).Str("wedding", facts.PublicID(k.w.ID)).Msg("cannot publish updates on the wedding's channels; retrying")
		k.retryChannelsAt = k.Now().Add(channelRetry)
	}
	for i, ev := range events {
		if ev.Seq == 0 {
			continue
		}
		k.w.ChannelUpdates().Published(updates[i], ev.Seq)
		k.dirty = true
		if updates[i].Cause.Seq != 0 && k.reportsRouting(ev) {
			k.awaitRouting(ev.Channel, ev.Seq)
		}
	}
}

// appendUpdates appends the events of some updates, and sets the position of each that is in the log.
func (k *Keeper) appendUpdates(ctx context.Context, updates []wedding.ChannelUpdate, events []*event.Event) error {
	for i, ev := range events {
		switch cause := updates[i].Cause; {
		case cause.Seq == 0:
			ev.Bulk = k.inBulkWork()
		case k.Now().Sub(ev.AcceptedAt) > layout.DedupWindow/2: // a crash may have interrupted it, and the log may have forgotten the ID
			earlier, err := k.findPassedOn(ctx, ev.Channel, ev.Intent.Cause.ID, cause)
			if err != nil {
				return err
			}
			if same := collect.First(earlier, func(other *event.Event) bool { return other.ID == ev.ID }); same != nil {
				ev.Seq = same.Seq
			}
		}
	}
	missing := collect.Filter(events, func(ev *event.Event) bool { return ev.Seq == 0 })
	if len(missing) == 0 {
		return nil
	}
	appended, err := k.Journal.AppendAll(ctx, missing)
	for i, at := range appended {
		missing[i].Seq = at.Seq
	}
	return err
}

// reportsRouting reports whether routing an event that passes on a change involves its wedding. The copies of an event wait for
// each other, so all of them do.
func (s *Service) reportsRouting(ev *event.Event) bool {
	return ev.Copies > 1 || len(s.Registry.Resolve(ev)) > 0
}

// awaitRouting holds back the repairs of a channel's recipients until the wedding's event at a position has been routed.
func (k *Keeper) awaitRouting(channel string, seq uint64) {
	k.w.ChannelUpdates().AwaitRouting(channel, seq)
	k.checkRoutingAt = k.Now().Add(routingCheck)
}

// noteRouted notes that the copies of an event are being routed. The comparison may have been waiting for them.
func (k *Keeper) noteRouted(statements []*facts.Statement) {
	awaited := false
	for _, s := range statements {
		awaited = k.w.ChannelUpdates().Routed(s) || awaited
	}
	if due := k.w.Due; awaited {
		k.reschedule()
		k.dirty, k.mustSave = true, k.mustSave || !k.w.Due.Equal(due)
	}
}

// scheduleChannels sets the timer for the next update on a channel.
func (k *Keeper) scheduleChannels() {
	if next := k.w.ChannelUpdates().NextAt(); !next.IsZero() {
		k.wakeBy(times.Later(next, k.retryChannelsAt))
	}
}

// removalEvents returns the events that take some participants off a wedding on their channels.
func (k *Keeper) removalEvents(w *wedding.Wedding, leaving []team.Participant) (events []*event.Event) {
	for i := range leaving {
		for _, u := range w.ChannelUpdates().Removal(&leaving[i], k.Now()) {
			events = append(events, k.channelEvent(w, u))
		}
	}
	return events
}

// queueRemovals stores the result of removalEvents as notices, for which a deletion waits.
func (k *Keeper) queueRemovals(events []*event.Event) {
	for _, ev := range events {
		k.w.Queue().Add(messaging.Notice{Kind: messaging.NoticeChannel, At: k.Now(), Event: ev})
	}
}

// channelEvent returns the event of an update without a cause; see [event.IsChannelUpdate].
func (s *Service) channelEvent(w *wedding.Wedding, u wedding.ChannelUpdate) *event.Event {
	id, now := event.ChannelUpdatePrefix+u.ID, s.Now().UTC()
	return &event.Event{
		V: event.Version, ID: id, Channel: u.Channel, Type: u.Type, Payload: u.Payload, OccurredAt: now, AcceptedAt: now,
		Source: event.SystemSource, CorrelationID: id, WeddingID: facts.PublicID(w.ID), Undated: u.Undated,
		Intent: &event.Intent{Wedding: w.Name().String(), Repeats: u.Repeats, Derived: u.Derived},
	}
}
