package wedding

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// The wedding has a change before the events that it publishes about it are routed. This file keeps recipients from getting the change
// twice: from such an event, and from a repair or the product's own event.

// AwaitRouting notes that the wedding has published a change at a position of a channel.
func (cu ChannelUpdates) AwaitRouting(channel string, seq uint64) {
	collect.Put(&cu.w.Unrouted, channel, max(seq, cu.w.Unrouted[channel]))
}

// RoutedUpTo notes that a channel's events up to a position have been routed, and reports whether the wedding was waiting for that.
func (cu ChannelUpdates) RoutedUpTo(channel string, seq uint64) bool {
	awaited, ok := cu.w.Unrouted[channel]
	if ok && awaited <= seq {
		delete(cu.w.Unrouted, channel)
	}
	return ok && awaited <= seq
}

// Routed is like RoutedUpTo, for an event that is being routed. It also notes the wedding's own event as published, because a crash
// may have lost that.
func (cu ChannelUpdates) Routed(s *facts.Statement) bool {
	if lag := cu.w.Lags[s.Channel]; s.PassedOn && lag != nil {
		u := ChannelUpdate{Channel: s.Channel, Cause: s.Stamp}
		for _, f := range cu.w.Interpret(s).Facts {
			if name := startForDate(f.Name); facts.SamePublish(lag.Missed[name].Cause, s.Stamp) && !facts.Repeats(s, f.Name) {
				u.Facts = append(u.Facts, name)
				collect.Put(&u.Repeats, name, f.Stamp)
			}
		}
		lag.forgetNote(s.Stamp)
		if len(u.Facts) > 0 {
			cu.Published(u, s.Stamp.Seq)
		}
	}
	return cu.RoutedUpTo(s.Channel, s.Stamp.Seq)
}

// Underway implements messaging.Channels.
func (cu ChannelUpdates) Underway(roles []*team.Participant, now time.Time) bool {
	underway := func(channel string) bool {
		changes, _ := cu.owed(channel)
		waits := slices.ContainsFunc(slices.Collect(maps.Values(changes)), func(c MissedChange) bool { return c.Due.After(now) })
		return waits || cu.w.Unrouted[channel] != 0
	}
	if slices.ContainsFunc(roles, func(p *team.Participant) bool { return slices.ContainsFunc(p.ChannelsOrDefault(), underway) }) {
		return true
	}
	return len(cu.w.Lags)+len(cu.w.Unrouted) > 0 && slices.ContainsFunc(cu.coupleChannels(), underway) // mappings there can reach anyone
}

// MayRepeat reports whether a statement that has not been merged yet may be the second event about one change on its channel. One of
// the two is then the wedding's, and the other the product's.
func (cu ChannelUpdates) MayRepeat(s *facts.Statement) bool {
	if s.PassedOn {
		return true
	}
	lag := cu.w.Lags[s.Channel]
	if lag == nil || s.Keep {
		return false
	}
	return slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return slices.Contains(lag.PassedOn, startForDate(f.Name)) })
}

// SkipRepeat reports whether a delivery would tell its recipients nothing new, and notes that it is skipped if so. Unless a system has
// had the cause, it gets each of the wedding's events on each of its channels, as it does for a patch.
func (cu ChannelUpdates) SkipRepeat(to []tracking.Address, personal bool, s *facts.Statement, c event.Content) bool {
	cause := collect.First(cu.w.History, func(c facts.Change) bool { return facts.SamePublish(c.Stamp, s.Stamp) }).Stamp
	counts := func(other event.Stamp) bool {
		passedOn := facts.SamePublish(other, s.Stamp) && other.Seq > cause.Seq
		return other.Seq != s.Stamp.Seq && (personal || !passedOn)
	}
	isCause := func(other event.Stamp) bool { return s.PassedOn && facts.SamePublish(other, s.Stamp) && counts(other) }
	news := collect.Filter(c.Facts, func(f event.Fact) bool { return !facts.Repeats(s, f.Name) })
	for _, a := range to {
		r := cu.w.Recipients.Peek(a)
		isNews := func(f event.Fact) bool { // the cause has the note too, but perhaps under another type
			return !r.GetsElsewhere(f, counts) && (!facts.IsDetail(f.Name) || !r.GetsEvent(isCause))
		}
		if r.AwaitsEvent(s.Stamp.Seq) || slices.ContainsFunc(news, isNews) { // an event that is routed again keeps its deliveries
			return false
		}
	}
	if len(news) == 0 {
		return false
	}
	for _, a := range to {
		r := cu.w.Recipients.Peek(a)
		if !r.Personal && len(r.Pending) == 0 {
			r.Stated(event.Content{Facts: news}) // the values must still win against older ones
		}
		if !r.Personal && !s.PassedOn { // a second routing would not skip the product's event, and must not leave it pending
			r.Finished = max(r.Finished, s.Stamp.Seq)
		}
	}
	return len(to) > 0
}
