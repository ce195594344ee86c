package keeper

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

// The Keeper appends the updates of the participants' channels itself, so that no patch comes between reading a value and publishing it.
// Release 1.7 would route them to recipients who have them already, so the channels get none while it runs.

// channelRetry is the pause after the log has refused a wedding's updates.
const channelRetry = 5 * time.Second

// mayUpdateChannels reports whether every running node knows the updates.
func (s *Service) mayUpdateChannels() bool {
	return s.Registry.Upgrade().Require(upgrade.After475938d1, "") == nil
}

// updateChannels publishes the updates that are due on the participants' channels.
func (k *Keeper) updateChannels(ctx context.Context) error {
	now, rules := k.Now(), k.w.ChannelUpdates()
	if len(k.w.Lags) > 0 && !k.mayUpdateChannels() {
		k.w.Lags = nil
	}
	removing := slices.ContainsFunc(k.w.Notices, func(n messaging.Notice) bool { return n.Kind == messaging.NoticeChannel })
	if removing || now.Before(k.retryChannelsAt) { // a participant's return must follow the removal
		return nil
	}
	updates := rules.Due(now)
	if len(updates) == 0 {
		return nil
	}
	if err := k.verify(ctx); err != nil {
		return err
	}
	events := collect.Map(updates, func(u wedding.ChannelUpdate) *event.Event {
		ev := k.channelEvent(k.w, u)
		ev.Bulk = k.inBulkWork()
		return ev
	})
	appended, err := k.Journal.AppendAll(ctx, events)
	if err != nil { // the other commands that share this write must not fail
		k.Log.Warn().Err(err).Str("wedding", facts.PublicID(k.w.ID)).Msg("cannot publish updates on the participants' channels; retrying")
		k.retryChannelsAt = k.Now().Add(channelRetry)
	}
	for i, at := range appended {
		rules.Published(updates[i], at.Seq)
	}
	k.mustSave = true
	return nil
}

// scheduleChannels sets the timer for the next update on a participant's channel.
func (k *Keeper) scheduleChannels() {
	if next := k.w.ChannelUpdates().NextAt(); !next.IsZero() {
		k.wakeBy(times.Later(next, k.retryChannelsAt))
	}
}

// removalEvents returns the events that take some participants off a wedding on their channels.
func (k *Keeper) removalEvents(w *wedding.Wedding, leaving []team.Participant) (events []*event.Event) {
	if len(leaving) == 0 || !k.mayUpdateChannels() {
		return nil
	}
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

// channelEvent returns the event of an update.
func (s *Service) channelEvent(w *wedding.Wedding, u wedding.ChannelUpdate) *event.Event {
	id, now := routing.ChannelUpdatePrefix+u.ID, s.Now().UTC()
	return &event.Event{
		V: event.Version, ID: id, Channel: u.Channel, Type: u.Type, Payload: u.Payload, OccurredAt: now, AcceptedAt: now,
		Source: event.SystemSource, CorrelationID: id, WeddingID: facts.PublicID(w.ID), Undated: u.Undated,
		Intent: &event.Intent{Wedding: w.Name().String(), Repeats: u.Repeats, Derived: u.Derived},
	}
}

// SentStatement is like Statement, for an event that is being delivered. An update on a participant's channel changes no wedding, but
// its delivery repeats the wedding's values.
func (s *Service) SentStatement(ev *event.Event) *facts.Statement {
	if routing.IsChannelUpdate(ev) && !routing.IsChannelRemoval(ev) {
		ev = new(*ev)
		ev.Source, ev.Author = "api", map[string]string{}
	}
	return s.Statement(ev)
}

// isUndoneRemoval reports whether an event is the removal of a participant who has returned since.
func (s *Service) isUndoneRemoval(ev *event.Event, r Routed) bool {
	if !routing.IsChannelRemoval(ev) {
		return false
	}
	channelOwner, _ := s.Registry.Owners.Of(ev.Channel)
	e := s.Index.Lookup(cmp.Or(ev.OwnIntent().Wedding, ev.WeddingID))
	return e != nil && e.Admits(s.Router.OwnerReached(r.Match, channelOwner, true))
}
