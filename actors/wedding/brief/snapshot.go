package brief

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Snapshot is a read-only view of what is true about a wedding. It is valid until the facts or the team change.
type Snapshot struct {
	Identity

	ID         string
	CalendarID string // in the wedding's calendar entries
	NamesHash  uint64 // changes whenever the result of CoupleID may
	Agency     string
	Private    facts.Owner // set if the wedding has only what this owner has said

	Facts   facts.Set
	Team    team.Team
	History facts.History
	Sheets  *runsheet.Sheets // nil if it has never had a schedule

	Version      uint64
	Changed      time.Time   // when Version last rose
	Sequence     int         // for iCalendar
	LostVersions [][2]uint64 // the first and the last of each range that a restore has skipped

	// Duplicates has the calendar entries of absorbed weddings, by the hash of the key of the person who may have them.
	Duplicates map[string][]event.CalendarEntry

	Records map[string]string // see Wedding.Records

	HasPolicy bool // without one, people get only the events that are routed to them
	Telling   bool // see Wedding.Telling

	Unreviewed bool      // it was restored from a backup, and awaits review
	Restored   time.Time // when that was
	Paused     bool      // it has had no news since, so its updates wait for the review

	Cache *Cache // shared by the wedding's snapshots

	key cacheKey // zero until the cache is first used
}

// Identity says how a wedding is known, and to whom.
type Identity interface {
	// Key returns the key under which the wedding is stored.
	Key() string
	// CoupleID returns the ID by which vendors know the couple.
	CoupleID() string
	// Couple returns the owner that the couple is, and the channels on which they follow the wedding.
	Couple() *team.Participant
	// Admits reports whether an owner may see the wedding.
	Admits(owner facts.Owner) bool
}

// SendsUpdates reports whether the wedding sends messages that no event was routed for.
func (sn *Snapshot) SendsUpdates() bool { return sn.HasPolicy && sn.Private == nil && !sn.Paused }

// Itemized reports whether the run sheet has been edited, rather than only published as lists.
func (sn *Snapshot) Itemized() bool { return sn.Sheets != nil && sn.Sheets.Itemized }

// List returns the schedule as a JSON list, or "" if there is none. A list that is still true is returned as it was published.
func (sn *Snapshot) List() string {
	if sn.Facts[facts.Schedule] == nil {
		return ""
	}
	if sc := sn.Schedule(); sn.Cache.list == "" {
		sn.Cache.list = sc.Render()
	}
	return sn.Cache.list
}

// ValuesWithList returns the current value of each fact, with the whole schedule in place of its parts.
func (sn *Snapshot) ValuesWithList() map[string]string {
	values := sn.Facts.Values()
	if sn.Facts[facts.Schedule] != nil {
		maps.DeleteFunc(values, func(name, _ string) bool { return facts.IsSchedulePart(name) })
		values[facts.Schedule] = sn.List()
	}
	return values
}

// Current returns the value of a fact that an up-to-date recipient has. Its stamp is that of the last statement that affects the value.
func (sn *Snapshot) Current(name string) facts.DeliveredValue {
	if name == facts.Schedule {
		return sn.CurrentList()
	}
	c := sn.Facts[name].Current()
	cause := sn.Facts.Cause(name)
	if cause == "" {
		return facts.DeliveredValue{Value: facts.CompactValue(name, c.Value), Stamp: c.Stamp}
	}
	current := facts.DeliveredValue{Value: sn.Facts.Value(name), Stamp: c.Stamp}
	switch name {
	case facts.End:
		current.Value = sn.Facts.End().Text
	case facts.SetupTime:
		current.Value = sn.Facts.SetupTime()
	}
	if changed := sn.Facts[cause].Current().Stamp; changed.After(current.Stamp) {
		current.Stamp = changed
	}
	return current
}

// CurrentList returns the value of the schedule that an up-to-date system has.
func (sn *Snapshot) CurrentList() facts.DeliveredValue {
	newest := sn.Facts.NewestSchedulePart()
	if sn.Sheets == nil {
		return facts.DeliveredValue{Value: facts.CompactValue(facts.Schedule, newest.Value), Stamp: newest.Stamp}
	}
	if start := sn.Facts.ClaimOf(facts.Start); sn.Itemized() && start.Stamp.After(newest.Stamp) {
		newest = start
	}
	return facts.DeliveredValue{Value: sn.Sheets.List, Stamp: newest.Stamp}
}

// Cleared returns the facts that have had a value, and now have none.
func (sn *Snapshot) Cleared() []string { return sn.Facts.Cleared(sn.CurrentList().Value != "") }

// IsWholeList reports whether a value stands for the current schedule as a whole.
func (sn *Snapshot) IsWholeList(value string) bool {
	newest := sn.Facts.NewestSchedulePart()
	if value == sn.Current(facts.Schedule).Value {
		return true
	}
	isNewestList := strings.HasPrefix(newest.Value, "[") && value == facts.Hash(newest.Value)
	return isNewestList && (!sn.Itemized() || !sn.Facts.ClaimOf(facts.Start).Stamp.After(newest.Stamp))
}

// ValueAt returns the value that a fact had at an earlier version. It reports false if that is no longer known.
func (sn *Snapshot) ValueAt(version uint64, name, current string) (string, bool) {
	history := slices.DeleteFunc(slices.Clone(sn.History), func(c facts.Change) bool { return facts.IsSchedulePart(c.Fact) })
	lost := slices.ContainsFunc(sn.LostVersions, func(s [2]uint64) bool { return s[0] <= version && version <= s[1] })
	if version > sn.Version || lost {
		return "", false
	}
	forgotten := len(history) == 0 || len(history) >= facts.HistoryKept && history[0].Version > version
	if version < sn.Version && forgotten {
		return "", false
	}
	for _, c := range history {
		if c.Version > version && c.Fact == name {
			return c.Previous, true
		}
	}
	return current, true
}

// valueSince returns when a fact got its value, even if later events have repeated it.
func (sn *Snapshot) valueSince(name string) time.Time {
	for _, c := range slices.Backward(sn.History) {
		if c.Fact == name {
			return time.UnixMicro(c.Stamp.At)
		}
	}
	return time.UnixMicro(sn.Facts[name].Current().Stamp.At)
}

// Restates reports whether a statement has changed nothing, and has only current values.
func (sn *Snapshot) Restates(s *facts.Statement) bool {
	changed := slices.ContainsFunc(sn.History, func(c facts.Change) bool { return facts.SamePublish(c.Stamp, s.Stamp) })
	return !changed && len(sn.Summary(s).Outdated) == 0 && !slices.ContainsFunc(s.Facts, func(f event.Fact) bool {
		return facts.DecidesNeed(f.Name) && !facts.Repeats(s, f.Name) && f.Value != sn.Facts.Value(f.Name)
	})
}

// lastEnd returns the later of the wedding's end and that of its last item.
func (sn *Snapshot) lastEnd() event.Moment {
	end := sn.Facts.End()
	if sn.Sheets != nil && sn.Sheets.Until.After(end.Time) {
		return event.Moment{Time: sn.Sheets.Until}
	}
	return end
}

// Over reports whether the wedding has taken place.
func (sn *Snapshot) Over(now time.Time) bool {
	return !sn.Facts.Start().IsZero() && !now.Before(sn.OverAt())
}

// OverAt returns when a wedding with a start stops being upcoming.
func (sn *Snapshot) OverAt() time.Time {
	return facts.OverAt(sn.Facts.Start(), sn.lastEnd(), sn.Facts.Value(facts.TimeZone))
}

// Upcoming reports whether the wedding is not over, and somebody works on it at most some days after today in its local time.
func (sn *Snapshot) Upcoming(now time.Time, days int) bool {
	if sn.Facts.WithinDays(sn.Facts.Start(), sn.lastEnd(), now, days) {
		return true
	}
	if sn.Sheets == nil || sn.Facts.Start().IsZero() {
		return false
	}
	today := now.In(runsheet.Zone(sn.Facts))
	first, last := today.Format(time.DateOnly), today.AddDate(0, 0, days).Format(time.DateOnly)
	return !sn.Over(now) && slices.ContainsFunc(sn.Sheets.Days, func(day string) bool { return first <= day && day <= last })
}

// Released reports whether a participant is no longer needed, because the wedding or the participant's bookings are cancelled.
func (sn *Snapshot) Released(roles []*team.Participant) bool {
	return sn.Facts.Status() == facts.Cancelled || len(roles) > 0 && sn.Withdrawn(roles[0].Owner)
}

// Concerns reports whether a fact is of any use to a participant, or a participant's system, that knows the given value of it.
func (sn *Snapshot) Concerns(roles []*team.Participant, name, known string) bool {
	value, released := sn.Current(name).Value, sn.Released(roles)
	switch {
	case name == facts.Status:
		return value == facts.Cancelled || known == facts.Cancelled
	case facts.IsBooking(name):
		booked := func(p *team.Participant) bool { return slices.Contains(p.Bookings, name) }
		correctsBelief := value == facts.Cancelled || known != ""
		return slices.ContainsFunc(roles, booked) && (correctsBelief || sn.followsCancellation(roles[0], name))
	case name == facts.Start, name == facts.Date:
		return name == sn.Facts.StartFact() && !released && value+known != ""
	}
	return facts.Declared(name).Label != nil && !released && value+known != ""
}

// ConcernsPerson reports whether a fact is of any use in a message to a person. The schedule is only if it has or had items for the person.
func (sn *Snapshot) ConcernsPerson(roles []*team.Participant, name, known string) bool {
	return sn.Concerns(roles, name, known) && (name != facts.Schedule || sn.ScheduleFor(team.KeyOf(roles))+known != "")
}
