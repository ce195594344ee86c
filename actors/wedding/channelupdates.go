package wedding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// ChannelUpdates decides what the wedding must publish on the channels that follow it: the participants' and the couple's. It stores
// only what a channel lacks, so a change that is published on all of them, as a patch is, adds nothing.
type ChannelUpdates struct{ w *Wedding }

// ChannelUpdates returns the rules that keep the channels up to date.
func (w *Wedding) ChannelUpdates() ChannelUpdates { return ChannelUpdates{w} }

// ChannelUpdate is an event that must be published on a channel. Its Repeats has every fact that it includes, so it changes no wedding.
type ChannelUpdate struct {
	facts.Announcement
	Channel string
	ID      string      // for an update without a cause; it is the same if the update is derived again after a crash
	Cause   event.Stamp // see MissedChange
	Note    bool        // it must have the note of its cause; it has no Facts if that is all
}

// Followed returns the channels that follow the wedding.
func (cu ChannelUpdates) Followed() []string {
	return collect.AppendNew(cu.participantChannels(), cu.coupleChannels()...)
}

// participantChannels returns the channels of the participants, except those who must not be notified.
func (cu ChannelUpdates) participantChannels() (channels []string) {
	for _, p := range cu.w.Participants {
		if p.Removed.IsZero() && cu.w.Private == nil && (p.Notify == nil || *p.Notify) {
			channels = collect.AppendNew(channels, p.ChannelsOrDefault()...)
		}
	}
	return slices.DeleteFunc(channels, isCouplesChannel)
}

func (cu ChannelUpdates) coupleChannels() []string {
	if cu.w.Private != nil {
		return nil
	}
	_, channels := cu.w.CoupleChannels(cu.w.ID)
	return channels
}

// isCouplesChannel reports whether a channel belongs to no participant, even if one lists it.
func isCouplesChannel(channel string) bool {
	return strings.HasPrefix(channel, "couple:") || strings.HasPrefix(channel, "wedding:")
}

// rolesOn returns the participants whom a channel reaches.
func (cu ChannelUpdates) rolesOn(channel string) []*team.Participant {
	if isCouplesChannel(channel) {
		return nil
	}
	return collect.Filter(cu.w.Participants, func(p *team.Participant) bool {
		return p.Removed.IsZero() && slices.Contains(p.ChannelsOrDefault(), channel)
	})
}

// owed returns the missed changes and notes that concern a channel's readers now. Other changes wait, for example while the wedding
// is cancelled.
func (cu ChannelUpdates) owed(channel string) (changes map[string]MissedChange, notes []MissedChange) {
	lag := cu.w.Lags[channel]
	if lag == nil || len(lag.Missed)+len(lag.Notes) == 0 {
		return nil, nil
	}
	sn, roles := cu.w.Snapshot(), cu.rolesOn(channel)
	if !sn.SendsUpdates() || len(roles) > 0 && !cu.w.Filter().Keeps(roles...) {
		return nil, nil
	}
	changes = maps.Clone(lag.Missed)
	maps.DeleteFunc(changes, func(name string, c MissedChange) bool {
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
	if lag.New && changes[facts.Start].Due.IsZero() && changes[facts.Place].Due.IsZero() {
		return nil, nil // it is too early to introduce the wedding
	}
	owed := &ChannelLag{Missed: changes}
	return changes, collect.Filter(lag.Notes, func(c MissedChange) bool { return owed.misses(c.Cause) || !sn.Released(roles) })
}

// NextAt returns when the next update is due, or zero.
func (cu ChannelUpdates) NextAt() (next time.Time) {
	for channel := range cu.w.Lags {
		changes, notes := cu.owed(channel)
		for _, c := range slices.AppendSeq(notes, maps.Values(changes)) {
			next = times.Earlier(next, c.Due)
		}
	}
	return next
}

// HasNews reports whether an event's change or note may have to be passed on now.
func (cu ChannelUpdates) HasNews(now time.Time) bool {
	isDue := func(c MissedChange) bool { return c.hasCause() && !c.Due.After(now) }
	for _, lag := range cu.w.Lags {
		for _, c := range lag.Missed {
			if isDue(c) {
				return true
			}
		}
		if slices.ContainsFunc(lag.Notes, isDue) {
			return true
		}
	}
	return false
}

// Due returns the updates that must be published now, in order. The copies of an event are adjacent. Due forgets the channels that
// will get none any more.
func (cu ChannelUpdates) Due(now time.Time) (all []ChannelUpdate) {
	w := cu.w
	w.adoptUnsettled()
	if len(w.Lags) == 0 {
		return nil
	}
	over, followed := w.Snapshot().Over(now), cu.Followed()
	maps.DeleteFunc(w.Lags, func(channel string, _ *ChannelLag) bool { return over || !slices.Contains(followed, channel) })
	announcer := announcer{w: w}
	for _, channel := range slices.Sorted(maps.Keys(w.Lags)) {
		if cu.awaitsRemoval(channel) { // a participant's return must follow the removal
			continue
		}
		for _, due := range cu.takeDue(channel, now) {
			for _, a := range announcer.announce(due) {
				u := ChannelUpdate{Announcement: a, Channel: channel}
				if !due.hasCause() {
					u = cu.newUpdate(channel, a, due.Due)
				}
				u.Cause, u.Note = due.Cause, due.note
				all = append(all, u)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b ChannelUpdate) int {
		if a.Cause.Seq == 0 && b.Cause.Seq == 0 {
			return 0
		}
		return cmp.Or(cmp.Compare(a.Cause.Seq, b.Cause.Seq), facts.CompareAnnouncements(a.Announcement, b.Announcement),
			slices.Compare(a.Payload, b.Payload))
	})
	return all
}

// dueChange is what a channel must get because of one cause, or of none.
type dueChange struct {
	MissedChange                   // the earliest
	known        map[string]string // by fact, the value that the channel has
	note         bool
}

// takeDue returns what a channel must get now. A change that is due but does not concern the channel is no longer news: it loses its
// cause and its note, and follows as a repair if it concerns the channel later.
func (cu ChannelUpdates) takeDue(channel string, now time.Time) (all []*dueChange) {
	lag := cu.w.Lags[channel]
	changes, notes := cu.owed(channel)
	groupOf := func(c MissedChange) *dueChange {
		due := collect.First(all, func(due *dueChange) bool { return facts.SamePublish(due.Cause, c.Cause) })
		if due == nil {
			due = &dueChange{MissedChange: c, known: map[string]string{}}
			all = append(all, due)
		}
		due.Due = times.Earlier(due.Due, c.Due)
		return due
	}
	for name, c := range lag.Missed {
		_, owed := changes[name]
		switch {
		case c.Due.After(now):
		case owed:
			groupOf(c).known[name] = c.Known
		default:
			lag.Missed[name] = MissedChange{Known: c.Known, Due: c.Due}
		}
	}
	lag.Notes = notes
	for _, c := range notes {
		if !c.Due.After(now) || slices.ContainsFunc(all, func(due *dueChange) bool { return facts.SamePublish(due.Cause, c.Cause) }) {
			due := groupOf(c)
			due.Cause, due.note = c.Cause, true // only the copy on the couple's channel may pass on its note
		}
	}
	return all
}

// announcer builds the events for what channels lack. Most channels lack the same, so it keeps its last result.
type announcer struct {
	w      *Wedding
	last   *dueChange
	events []facts.Announcement
}

func (an *announcer) announce(due *dueChange) []facts.Announcement {
	if an.last != nil && an.last.Cause == due.Cause && maps.Equal(an.last.known, due.known) {
		return an.events
	}
	sn := an.w.Snapshot()
	an.last, an.events = due, sn.AnnounceCurrent(slices.Collect(maps.Keys(due.known)), due.known)
	if len(due.known) == 0 {
		an.events = []facts.Announcement{facts.AnnounceNothing(sn.CoupleID(), an.w.Facts.Values()[facts.Start])}
	}
	for i := range an.events {
		a := &an.events[i]
		a.Derived = slices.Contains(a.Facts, facts.Schedule)
		if due.hasCause() && len(a.Facts) > 0 {
			a.Payload = sn.PayloadWithHolder(*a)
		}
		for _, name := range an.w.Facts.WithContext(*a) {
			stamp := sn.Current(name).Stamp
			if due.hasCause() && slices.Contains(a.Facts, startForDate(name)) {
				stamp = due.Cause
			}
			collect.Put(&a.Repeats, startForDate(name), stamp)
		}
	}
	return an.events
}

func (cu ChannelUpdates) newUpdate(channel string, a facts.Announcement, since time.Time) ChannelUpdate {
	return ChannelUpdate{Announcement: a, Channel: channel, ID: shorthash.Of(fmt.Sprint(cu.w.Key(), " ", since.UnixNano(), a.Type, string(a.Payload)), 12)}
}

// Published notes that a result of Due is in the log at a position. If a mapping takes it, also call AwaitRouting.
func (cu ChannelUpdates) Published(u ChannelUpdate, seq uint64) {
	lag := cu.ensureLag(u.Channel)
	lag.New, lag.Seq = false, max(lag.Seq, seq)
	lag.Updated = collect.AppendNew(lag.Updated, slices.Sorted(maps.Keys(u.Repeats))...)
	for _, name := range u.Facts {
		delete(lag.Missed, name)
	}
	if u.Cause.Seq != 0 {
		lag.forgetNote(u.Cause)
		lag.PassedOn = collect.AppendNew(lag.PassedOn, u.Facts...)
	}
}

// ForgetCause turns the changes of an event into repairs, and drops its note. Call it if the event is no longer in the log.
func (cu ChannelUpdates) ForgetCause(cause event.Stamp) {
	for _, lag := range cu.w.Lags {
		for name, c := range lag.Missed {
			if facts.SamePublish(c.Cause, cause) {
				lag.Missed[name] = MissedChange{Known: c.Known, Due: c.Due}
			}
		}
	}
	cu.ForgetNote(cause)
}

// ForgetNote drops the note of an event. Call it if the event turns out to have none.
func (cu ChannelUpdates) ForgetNote(cause event.Stamp) {
	for _, lag := range cu.w.Lags {
		lag.forgetNote(cause)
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
