package wedding

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// ProductWait is how long the wedding leaves it to the product to tell a channel. It waits only if the product has told one supplier, if a
// mapping forwards the event to that channel, or if further copies of the event have yet to be merged.
const ProductWait = 2 * time.Second

// ChannelLag is how a channel that follows the wedding differs from it.
type ChannelLag struct {
	Missed map[string]MissedChange `json:"missed,omitempty"` // by fact
	Notes  []MissedChange          `json:"notes,omitempty"`  // the events on the couple's channel whose notes it lacks
	New    bool                    `json:"new,omitempty"`    // the channel has had nothing about the wedding

	// Seq is the position of the last update, and Updated has the facts of the updates since the channel's last other event. An
	// earlier event that is merged only now has been overwritten in those facts.
	Seq     uint64   `json:"seq,omitempty"`
	Updated []string `json:"updated,omitempty"`
	// PassedOn has the facts whose last change the wedding has published there, and which no other event there has stated since.
	PassedOn []string `json:"passedOn,omitempty"`
	// Early has, by fact, the cause of a change whose value an earlier event on the channel happened to state. The channel misses the
	// change after all if another event between the two states a different value.
	Early map[string]event.Stamp `json:"early,omitempty"`
}

// MissedChange is a fact whose current value a channel lacks.
type MissedChange struct {
	Known string      `json:"known,omitempty"` // the value that the channel has; see facts.CompactValue
	Due   time.Time   `json:"due"`             // until then, the product may still tell the channel itself
	Cause event.Stamp `json:"cause,omitzero"`  // of the event that has made the change; zero for an introduction or a repair
}

func (c MissedChange) hasCause() bool { return c.Cause.Seq != 0 }

// overwrites reports whether an update has followed a statement on its channel with another value of a fact. lag may be nil.
func (lag *ChannelLag) overwrites(s *facts.Statement, name string) bool {
	return lag != nil && s.Stamp.Seq < lag.Seq && slices.Contains(lag.Updated, name)
}

// misses reports whether a channel lacks a change that a publish has made. lag may be nil.
func (lag *ChannelLag) misses(cause event.Stamp) bool {
	return lag != nil && !lag.dueOf(cause).IsZero()
}

// dueOf returns when the first of a publish's changes is due on a channel, or zero if the channel lacks none.
func (lag *ChannelLag) dueOf(cause event.Stamp) (due time.Time) {
	for _, c := range lag.Missed {
		if facts.SamePublish(c.Cause, cause) {
			due = times.Earlier(due, c.Due)
		}
	}
	return due
}

func (lag *ChannelLag) forgetNote(cause event.Stamp) {
	lag.Notes = slices.DeleteFunc(lag.Notes, func(c MissedChange) bool { return facts.SamePublish(c.Cause, cause) })
}

// note compares the channels with the wedding after a change. causes are the statements that have been merged, if any.
func (cu ChannelUpdates) note(before earlierState, changes []facts.Change, causes []*facts.Statement, now time.Time) {
	last := &facts.Statement{Quiet: true}
	if len(causes) > 0 {
		last = causes[len(causes)-1]
	}
	var cause event.Stamp
	if !last.Quiet && cu.w.Snapshot().SendsUpdates() {
		cause = last.Stamp
	}
	now = now.UTC()
	incomplete := len(collect.Filter(causes, func(s *facts.Statement) bool { return facts.SamePublish(s.Stamp, last.Stamp) })) < last.Copies
	toOneSupplier := last.Copies <= 1 && last.ChannelOwner != nil && withAuthority(last, cu.w.Agency).Author == nil
	missed := func(waits bool) MissedChange {
		if waits { // another event may be about to bring it
			return MissedChange{Cause: cause, Due: now.Add(ProductWait)}
		}
		return MissedChange{Cause: cause, Due: now}
	}

	participants, othersLack := cu.participantChannels(), false
	for _, channel := range participants {
		if !slices.Contains(before.channels, channel) {
			cu.introduce(channel, missed(len(causes) > 0).Due)
		}
		heard := causes
		if cu.awaitsRemoval(channel) { // the removal will follow them, so the participant's return must repeat their values
			heard = nil
		}
		cu.missOwn(channel, before, changes, heard, missed(incomplete || toOneSupplier || slices.Contains(last.Forwards, channel)))
		cu.catchUp(channel, heard, now)
		othersLack = othersLack || cu.w.Lags[channel].misses(cause)
	}
	couples, change := cu.coupleChannels(), missed(incomplete || toOneSupplier && othersLack)
	for _, channel := range couples {
		if !last.Quiet {
			cu.missChanges(channel, before, changes, causes, change)
		}
		cu.catchUp(channel, causes, now)
	}
	cu.forget(slices.Concat(participants, couples), before, now)
	for _, s := range causes {
		if slices.Contains(couples, s.Channel) {
			cu.missNote(s, causes, change.Due)
		}
	}
}

// missOwn notes what a participant's channel lacks after the statements in heard.
func (cu ChannelUpdates) missOwn(channel string, before earlierState, changes []facts.Change, heard []*facts.Statement, change MissedChange) {
	cu.missChanges(channel, before, changes, heard, change)
	for _, s := range heard {
		if s.Channel == channel {
			cu.missOutdated(s, change.Due)
		}
	}
}

// awaitsRemoval reports whether a removal has yet to be published on a channel.
func (cu ChannelUpdates) awaitsRemoval(channel string) bool {
	return slices.ContainsFunc(cu.w.Notices, func(n messaging.Notice) bool {
		return n.Kind == messaging.NoticeChannel && n.Event.Channel == channel
	})
}

// introduce notes that a channel lacks all facts.
func (cu ChannelUpdates) introduce(channel string, due time.Time) {
	collect.Put(&cu.w.Lags, channel, &ChannelLag{New: true})
	for _, name := range cu.w.Facts.DeclaredNames() {
		cu.miss(channel, name, MissedChange{Due: due})
	}
}

// missChanges notes the changes that no statement has brought to a channel. change has their cause and their due time.
func (cu ChannelUpdates) missChanges(channel string, before earlierState, changes []facts.Change, heard []*facts.Statement, change MissedChange) {
	own := collect.First(heard, func(s *facts.Statement) bool { return s.Channel == channel })
	for _, c := range changes {
		if c.Fact != facts.Schedule && (own == nil || cu.w.Lags[channel].overwrites(own, c.Fact)) {
			change.Known = before.values[c.Fact]
			cu.miss(channel, c.Fact, change)
		}
	}
	hasList := func(s *facts.Statement) bool { return s.Channel == channel && facts.HasFact(s.Facts, facts.Schedule) }
	if before.list != cu.w.listHash() && !slices.ContainsFunc(heard, hasList) { // a new start can move the items
		change.Known = before.list
		cu.miss(channel, facts.Schedule, change)
	}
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

// missNote notes the channels that lack the note of a statement on the couple's channel. It travels with the changes that a channel
// lacks, or alone. A note about one supplier is only for that supplier.
func (cu ChannelUpdates) missNote(s *facts.Statement, causes []*facts.Statement, due time.Time) {
	if !facts.MayHaveNote(s) || facts.BySupplier(withAuthority(s, cu.w.Agency)) || s.Quiet {
		return
	}
	alone := cu.isOnlyNote(s)
	isMeant := func(p *team.Participant) bool { return p.Owner[facts.SupplierVar] == s.Supplier }
	for _, channel := range cu.Followed() {
		has := slices.ContainsFunc(causes, func(other *facts.Statement) bool { return other.Channel == channel })
		forOthers := s.Supplier != "" && !slices.ContainsFunc(cu.rolesOn(channel), isMeant)
		travels := alone && !slices.Contains(s.Forwards, channel) || cu.w.Lags[channel].misses(s.Stamp)
		if travels && !has && !forOthers {
			lag := cu.ensureLag(channel)
			lag.forgetNote(s.Stamp) // the statement may be a repeat
			lag.Notes = append(lag.Notes, MissedChange{Due: times.Later(due, lag.dueOf(s.Stamp)), Cause: s.Stamp})
		}
	}
}

// isOnlyNote reports whether a statement's note is meant for the team although nothing has changed. It is not if it explains a value
// that was refused or is outdated, if it is about a booking or from a venue's system, or if its sender has chosen several channels.
func (cu ChannelUpdates) isOnlyNote(s *facts.Statement) bool {
	aboutOneSupplier := s.FromVenue || strings.HasPrefix(s.Event.Type, "booking.")
	if s.Covering || aboutOneSupplier || s.Copies > 1 {
		return false
	}
	return cu.w.Snapshot().Restates(s)
}

// miss notes a change that a channel lacks. If it also lacks an earlier one of that fact, they are published as one.
func (cu ChannelUpdates) miss(channel, name string, change MissedChange) {
	name = startForDate(name)
	if facts.IsSchedulePart(name) || name == facts.Delay { // the schedule and the start show them
		return
	}
	lag := cu.ensureLag(channel)
	if earlier, missed := lag.Missed[name]; missed {
		change = MissedChange{Known: earlier.Known, Due: times.Earlier(earlier.Due, change.Due), Cause: cmp.Or(change.Cause, earlier.Cause)}
	}
	collect.Put(&lag.Missed, name, change)
}

func (cu ChannelUpdates) ensureLag(channel string) *ChannelLag {
	if cu.w.Lags[channel] == nil {
		collect.Put(&cu.w.Lags, channel, &ChannelLag{})
	}
	return cu.w.Lags[channel]
}

// startForDate returns the name under which events announce a fact.
func startForDate(name string) string {
	if name == facts.Date {
		return facts.Start
	}
	return name
}

// catchUp notes what statements have brought to a channel. If a value is outdated, the next one may be on its way too.
func (cu ChannelUpdates) catchUp(channel string, statements []*facts.Statement, now time.Time) {
	lag := cu.w.Lags[channel]
	for _, s := range statements {
		if lag == nil || s.Channel != channel || facts.OnlyContext(s) {
			continue
		}
		lag.New = false
		lag.forgetNote(s.Stamp)
		maps.DeleteFunc(lag.Early, func(_ string, cause event.Stamp) bool { return !precedes(s, cause) })
		for _, f := range cu.w.Interpret(s).Facts {
			lag.hear(s, f, now)
		}
		if s.Stamp.Seq > lag.Seq {
			lag.Seq, lag.Updated = 0, nil
		}
	}
}

// hear notes one value of a statement on the channel.
func (lag *ChannelLag) hear(s *facts.Statement, f event.Fact, now time.Time) {
	name := startForDate(f.Name)
	lag.PassedOn = slices.DeleteFunc(lag.PassedOn, func(passed string) bool { return passed == name })
	c, missed := lag.Missed[name]
	if !missed {
		c.Cause, missed = lag.Early[name]
	}
	if !missed || lag.overwrites(s, name) {
		return
	}
	collect.Put(&lag.Missed, name, MissedChange{Known: facts.CompactValue(name, f.Value), Due: now.Add(ProductWait), Cause: c.Cause})
	if precedes(s, c.Cause) {
		collect.Put(&lag.Early, name, c.Cause)
	}
}

// precedes reports whether a statement is earlier in the log than a cause, and is no copy of it.
func precedes(s *facts.Statement, cause event.Stamp) bool {
	return s.Stamp.Seq < cause.Seq && !facts.SamePublish(s.Stamp, cause)
}

// forget drops the changes that some channels no longer lack. An update that was due may be in the log although the wedding has not
// noted it, so the change that undoes its value is published too.
func (cu ChannelUpdates) forget(channels []string, before earlierState, now time.Time) {
	if len(cu.w.Lags) == 0 {
		return
	}
	current, sn := cu.w.Facts.Values(), cu.w.Snapshot()
	suffices := func(channel, name, known string) bool {
		switch {
		case name == facts.Schedule:
			return sn.IsWholeList(known)
		case facts.DecidesNeed(name) && !sn.Concerns(cu.rolesOn(channel), name, known): // such as another supplier's booking
			return true
		}
		return facts.Same(name, known, current[name])
	}
	for _, channel := range channels {
		lag := cu.w.Lags[channel]
		if lag == nil {
			continue
		}
		for name, c := range lag.Missed {
			_, wasOwed := before.owed[channel][name]
			switch {
			case !suffices(channel, name, c.Known):
			case wasOwed && !c.Due.After(now) && !suffices(channel, name, before.value(name)):
				lag.Missed[name] = MissedChange{Known: before.value(name), Due: now.UTC(), Cause: c.Cause}
			default:
				delete(lag.Missed, name)
			}
		}
	}
	maps.DeleteFunc(cu.w.Lags, func(_ string, lag *ChannelLag) bool {
		return len(lag.Missed)+len(lag.Notes)+len(lag.PassedOn)+len(lag.Early) == 0 && lag.Seq == 0 && !lag.New
	})
}
