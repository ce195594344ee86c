package wedding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// ChannelUpdates decides what must be published on the participants' channels. The wedding stores only what a channel lacks, so a
// change that is published on all of them, as a patch is, adds nothing.
type ChannelUpdates struct{ w *Wedding }

// ChannelUpdates returns the rules that keep the participants' channels up to date.
func (w *Wedding) ChannelUpdates() ChannelUpdates { return ChannelUpdates{w} }

// ChannelLag is how a participant's channel differs from the wedding.
type ChannelLag struct {
	Missed map[string]MissedChange `json:"missed,omitempty"` // by fact
	New    bool                    `json:"new,omitempty"`    // the channel has had nothing about the wedding

	// Seq is the position of the last update, and Updated has the facts of the updates since the channel's last other event. An
	// earlier event that is merged only now has been overwritten in those facts.
	Seq     uint64   `json:"seq,omitempty"`
	Updated []string `json:"updated,omitempty"`
}

// MissedChange is a fact whose current value a channel lacks.
type MissedChange struct {
	Known string    `json:"known,omitempty"` // the value that the channel has; see facts.CompactValue
	Due   time.Time `json:"due"`             // until then, the change's own event may still arrive there
}

// ChannelUpdate is an event that must be published on a participant's channel.
type ChannelUpdate struct {
	facts.Announcement
	Channel string
	ID      string // it is the same if the update is derived again after a crash
}

// followed returns the channels of the participants, except those who must not be notified. A couple's channel belongs to no participant.
func (cu ChannelUpdates) followed() (channels []string) {
	for _, p := range cu.w.Participants {
		if p.Removed.IsZero() && cu.w.Private == nil && (p.Notify == nil || *p.Notify) {
			channels = collect.AppendNew(channels, p.ChannelsOrDefault()...)
		}
	}
	return slices.DeleteFunc(channels, isCouplesChannel)
}

func isCouplesChannel(channel string) bool {
	return strings.HasPrefix(channel, "couple:") || strings.HasPrefix(channel, "wedding:")
}

// rolesOn returns the participants whom a channel reaches.
func (cu ChannelUpdates) rolesOn(channel string) []*team.Participant {
	return collect.Filter(cu.w.Participants.Active(), func(p *team.Participant) bool { return slices.Contains(p.ChannelsOrDefault(), channel) })
}

// note compares the channels with the wedding after a change. causes are the statements that have been merged, if any.
func (cu ChannelUpdates) note(before earlierState, changes []facts.Change, causes []*facts.Statement, now time.Time) {
	w, due := cu.w, now.Add(messaging.SettleFor).UTC()
	for _, channel := range cu.followed() {
		heard := causes
		if cu.awaitsRemoval(channel) { // the removal will follow them, so the participant's return must repeat their values
			heard = nil
		}
		own := collect.First(heard, func(s *facts.Statement) bool { return s.Channel == channel })
		switch {
		case slices.Contains(before.channels, channel):
		case len(causes) == 0:
			cu.introduce(channel, now.UTC())
		default:
			cu.introduce(channel, due)
		}
		for _, c := range changes {
			if c.Fact != facts.Schedule && (own == nil || w.Lags[channel].overwrites(own, c.Fact)) {
				cu.miss(channel, c.Fact, MissedChange{Known: before.values[c.Fact], Due: due})
			}
		}
		if before.list != w.listHash() && !hasList(heard, channel) { // a new start can move the items
			cu.miss(channel, facts.Schedule, MissedChange{Known: before.list, Due: due})
		}
		for _, s := range heard {
			if s.Channel == channel {
				cu.missOutdated(s, due)
			}
		}
		if w.Lags[channel] != nil {
			cu.catchUp(channel, heard, due)
			cu.forget(channel, before, now)
		}
	}
}

// awaitsRemoval reports whether a removal has yet to be published on a channel.
func (cu ChannelUpdates) awaitsRemoval(channel string) bool {
	return slices.ContainsFunc(cu.w.Notices, func(n messaging.Notice) bool {
		return n.Kind == messaging.NoticeChannel && n.Event.Channel == channel
	})
}

// missOutdated notes the values of a statement that have lost the merge although they are the last on its channel, as a replayed
// webhook's may. A value that is later in the log reaches the channel after the statement in any case.
func (cu ChannelUpdates) missOutdated(s *facts.Statement, due time.Time) {
	for _, f := range cu.w.Interpret(s).Facts {
		if f.Stamp != s.Stamp || f.Name == facts.Schedule && (s.Derived || s.Scope != "") { // it does not set the fact
			continue
		}
		winner := cu.w.Facts[f.Name].Current()
		isLast := winner.Stamp.Seq < s.Stamp.Seq && !cu.w.Lags[s.Channel].overwrites(s, startForDate(f.Name))
		if isLast && !facts.Same(f.Name, f.Value, winner.Value) {
			cu.miss(s.Channel, f.Name, MissedChange{Known: facts.CompactValue(f.Name, f.Value), Due: due})
		}
	}
}

func hasList(statements []*facts.Statement, channel string) bool {
	return slices.ContainsFunc(statements, func(s *facts.Statement) bool {
		return s.Channel == channel && facts.HasFact(s.Facts, facts.Schedule)
	})
}

// overwrites reports whether an update has followed a statement on its channel with another value of a fact. lag may be nil.
func (lag *ChannelLag) overwrites(s *facts.Statement, name string) bool {
	return lag != nil && s.Stamp.Seq < lag.Seq && slices.Contains(lag.Updated, name)
}

// introduce notes that a channel lacks all facts.
func (cu ChannelUpdates) introduce(channel string, due time.Time) {
	collect.Put(&cu.w.Lags, channel, &ChannelLag{New: true})
	for _, name := range cu.w.Facts.DeclaredNames() {
		cu.miss(channel, name, MissedChange{Due: due})
	}
}

// miss notes a change that a channel lacks, unless it lacks an earlier one of that fact.
func (cu ChannelUpdates) miss(channel, name string, change MissedChange) {
	name = startForDate(name)
	if facts.IsSchedulePart(name) || name == facts.Delay { // the schedule and the start show them
		return
	}
	lag := cmp.Or(cu.w.Lags[channel], &ChannelLag{})
	if _, missed := lag.Missed[name]; !missed {
		collect.Put(&lag.Missed, name, change)
	}
	collect.Put(&cu.w.Lags, channel, lag)
}

// startForDate returns the name under which events announce a fact.
func startForDate(name string) string {
	if name == facts.Date {
		return facts.Start
	}
	return name
}

// catchUp notes the values that statements have brought to a channel.
func (cu ChannelUpdates) catchUp(channel string, statements []*facts.Statement, due time.Time) {
	lag := cu.w.Lags[channel]
	for _, s := range statements {
		if s.Channel != channel || facts.OnlyContext(s) {
			continue
		}
		lag.New = false
		for _, f := range cu.w.Interpret(s).Facts {
			name := startForDate(f.Name)
			if _, missed := lag.Missed[name]; missed && !lag.overwrites(s, name) {
				lag.Missed[name] = MissedChange{Known: facts.CompactValue(name, f.Value), Due: due}
			}
		}
		if s.Stamp.Seq > lag.Seq {
			lag.Seq, lag.Updated = 0, nil
		}
	}
}

// forget drops the changes that a channel no longer lacks. An update that was due may be in the log although the wedding has not
// noted it, so the change that undoes its value is published too.
func (cu ChannelUpdates) forget(channel string, before earlierState, now time.Time) {
	lag := cu.w.Lags[channel]
	if len(lag.Missed) > 0 {
		current, sn := cu.w.Facts.Values(), cu.w.Snapshot()
		suffices := func(name, known string) bool {
			switch {
			case name == facts.Schedule:
				return sn.IsWholeList(known)
			case facts.DecidesNeed(name) && !sn.Concerns(cu.rolesOn(channel), name, known): // such as another supplier's booking
				return true
			}
			return facts.Same(name, known, current[name])
		}
		for name, c := range lag.Missed {
			_, wasOwed := before.owed[channel][name]
			switch {
			case !suffices(name, c.Known):
			case wasOwed && !c.Due.After(now) && !suffices(name, before.value(name)):
				lag.Missed[name] = MissedChange{Known: before.value(name), Due: now.UTC()}
			default:
				delete(lag.Missed, name)
			}
		}
	}
	if len(lag.Missed) == 0 && lag.Seq == 0 && !lag.New {
		delete(cu.w.Lags, channel)
	}
}

// owed returns the missed changes that concern a channel's participants now. Others wait, for example while the wedding is cancelled.
func (cu ChannelUpdates) owed(channel string) map[string]MissedChange {
	lag, sn := cu.w.Lags[channel], cu.w.Snapshot()
	if len(lag.Missed) == 0 || !sn.SendsUpdates() {
		return nil
	}
	roles := cu.rolesOn(channel)
	if !cu.w.Filter().Keeps(roles...) {
		return nil
	}
	owed := maps.Clone(lag.Missed)
	maps.DeleteFunc(owed, func(name string, c MissedChange) bool {
		switch {
		case name == facts.Couple: // its event repeats the start
			return sn.Released(roles)
		case name == facts.Start:
			name = cu.w.Facts.StartFact()
		case lag.New && facts.DecidesNeed(name): // there is nothing to call off
			return true
		}
		return !sn.Concerns(roles, name, c.Known)
	})
	if lag.New && owed[facts.Start].Due.IsZero() && owed[facts.Place].Due.IsZero() {
		return nil // it is too early to introduce the wedding
	}
	return owed
}

// NextAt returns when the next update is due, or zero.
func (cu ChannelUpdates) NextAt() (next time.Time) {
	for channel := range cu.w.Lags {
		for _, c := range cu.owed(channel) {
			next = times.Earlier(next, c.Due)
		}
	}
	return next
}

// Due returns the updates that must be published now, in order. It forgets the channels that will get none any more.
func (cu ChannelUpdates) Due(now time.Time) (all []ChannelUpdate) {
	w := cu.w
	if len(w.Lags) == 0 {
		return nil
	}
	sn, followed := w.Snapshot(), cu.followed()
	maps.DeleteFunc(w.Lags, func(channel string, _ *ChannelLag) bool { return sn.Over(now) || !slices.Contains(followed, channel) })
	for _, channel := range slices.Sorted(maps.Keys(w.Lags)) {
		known, since := map[string]string{}, now.Add(time.Nanosecond)
		for name, c := range cu.owed(channel) {
			if !c.Due.After(now) {
				known[name], since = c.Known, times.Earlier(since, c.Due)
			}
		}
		if len(known) == 0 {
			continue
		}
		for _, a := range sn.AnnounceCurrent(slices.Collect(maps.Keys(known)), known) {
			a.Derived = slices.Contains(a.Facts, facts.Schedule)
			for _, name := range w.Facts.WithContext(a) {
				collect.Put(&a.Repeats, startForDate(name), sn.Current(name).Stamp)
			}
			all = append(all, cu.newUpdate(channel, a, since))
		}
	}
	return all
}

func (cu ChannelUpdates) newUpdate(channel string, a facts.Announcement, since time.Time) ChannelUpdate {
	return ChannelUpdate{Announcement: a, Channel: channel, ID: shorthash.Of(fmt.Sprint(cu.w.Key(), " ", since.UnixNano(), a.Type, string(a.Payload)), 12)}
}

// Published notes that a result of Due is in the log at a position.
func (cu ChannelUpdates) Published(u ChannelUpdate, seq uint64) {
	lag := cu.w.Lags[u.Channel]
	lag.New, lag.Seq = false, max(lag.Seq, seq)
	lag.Updated = collect.AppendNew(lag.Updated, slices.Sorted(maps.Keys(u.Repeats))...)
	for _, name := range u.Facts {
		delete(lag.Missed, name)
	}
}

// Removal returns the events that announce a removal, for the channels that have had the wedding and reach no other participant.
func (cu ChannelUpdates) Removal(p *team.Participant, now time.Time) (all []ChannelUpdate) {
	w := cu.w
	if !w.Filter().Keeps(p) || w.Snapshot().Over(now) || w.Facts.Status() == facts.Cancelled {
		return nil
	}
	isOther := func(role *team.Participant) bool { return role.PersonKey() != p.PersonKey() }
	for _, channel := range p.ChannelsOrDefault() {
		unaware := w.Lags[channel] != nil && w.Lags[channel].New
		if !unaware && !cu.hasCancellations(channel, p) && !isCouplesChannel(channel) && !slices.ContainsFunc(cu.rolesOn(channel), isOther) {
			all = append(all, cu.newUpdate(channel, w.Snapshot().Cancellation(p.MainBooking()), now))
		}
	}
	return all
}

// hasCancellations reports whether a participant has bookings, and a channel has had the cancellation of each.
func (cu ChannelUpdates) hasCancellations(channel string, p *team.Participant) bool {
	lag := cmp.Or(cu.w.Lags[channel], &ChannelLag{})
	for _, name := range p.Bookings {
		if _, missed := lag.Missed[name]; missed || cu.w.Facts.Value(name) != facts.Cancelled {
			return false
		}
	}
	return len(p.Bookings) > 0
}
