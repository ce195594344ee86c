package runsheet

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// delay is the value of facts.Delay. It leaves the items as they were planned and has the planned start, so that it can be undone.
type delay struct {
	Minutes int    `json:"minutes"`
	Date    string `json:"date"`            // of the wedding, for earlier releases
	Start   string `json:"start,omitempty"` // as it was planned
	From    string `json:"from,omitempty"`  // the item that the last adjustment named
	// Shifts has the minutes by which an item is later than the item that it follows makes it. The ceremony's are those
	// by which the wedding's start has been moved.
	Shifts map[string]int `json:"shifts,omitempty"`
}

func readDelay(value string) (d delay) {
	_ = event.Decode([]byte(value), &d) // there may be none
	return d
}

// delayOf reads a claim of facts.Delay. A delay from an earlier release has no planned start, so that is derived.
func delayOf(fs facts.Set, c facts.Claim) delay {
	d := readDelay(c.Value)
	if d.Start == "" && d.Date != "" {
		d.Start = fs.StartAt(c.Stamp).Add(-d.ceremonyShift()).Format(time.RFC3339)
	}
	return d
}

func (d delay) ceremonyShift() time.Duration {
	return time.Duration(d.Shifts[facts.Ceremony]) * time.Minute
}

// delayedStart returns the wedding's start with the delay.
func (d delay) delayedStart() time.Time { return facts.ParseMoment(d.Start).Add(d.ceremonyShift()) }

// restatesPlan reports whether a start is the planned one of a ceremony that is late, and thus says nothing new. current is
// the start that it would replace.
func (d delay) restatesPlan(start string, current event.Moment) bool {
	return d.Shifts[facts.Ceremony] != 0 && d.delayedStart().Equal(current.Time) && facts.Same(facts.Start, start, d.Start)
}

// KeepDelay returns the claim to store for a stated start. If that only restates the planned start, the delayed start follows it
// immediately, and the event's own value counts as outdated.
func KeepDelay(fs facts.Set, c facts.Claim, s *facts.Statement) facts.Claim {
	at := facts.ClaimIndexAt(fs[facts.Delay], c.Stamp)
	if at < 0 || facts.States(s, facts.Delay) {
		return c
	}
	if last := facts.ClaimIndexAt(fs[facts.Start], c.Stamp); last >= 0 && fs[facts.Start].Claims[last].Value == "" {
		return c // a postponement has ended the delay
	}
	if current := fs.StartAt(c.Stamp); delayOf(fs, fs[facts.Delay].Claims[at]).restatesPlan(c.Value, current) {
		c.Value = current.Text
		c.Stamp.At++
	}
	return c
}

// IsPlannedStart reports whether the ceremony is late, and a start is the one for which it was planned.
func IsPlannedStart(fs facts.Set, start string) bool {
	return delayOf(fs, fs[facts.Delay].Current()).restatesPlan(start, fs.Start())
}

// plannedStart returns the wedding's start without the delay.
func (sc *Schedule) plannedStart() event.Moment {
	if !sc.delayed() || sc.delay.Shifts[facts.Ceremony] == 0 {
		return sc.start
	}
	planned := sc.start.Add(-sc.delay.ceremonyShift())
	return event.Moment{Time: planned, Text: planned.Format(time.RFC3339)}
}

// withoutDelay returns the schedule as it was planned.
func (sc *Schedule) withoutDelay() *Schedule {
	if !sc.delayed() {
		return sc
	}
	return sc.With(map[string]string{facts.Start: sc.plannedStart().Text, facts.Delay: ""})
}

// OnTime returns the value of facts.Delay that ends the delay for all items.
func (sc *Schedule) OnTime() json.RawMessage {
	value, _ := event.Encode(delay{Date: sc.Date(0), Start: sc.plannedStart().Text}) // text cannot fail
	return value
}

// Delay says how late the day runs.
type Delay struct {
	Minutes      int    `json:"minutes" example:"20" doc:"In total, compared with the plan. 0 undoes the delay."`
	From         string `json:"from,omitempty" doc:"The id of the first item that is late. If it is fixed, it follows the ceremony from then on. The default is the first that has not started, or the ceremony if the delay would put it in the future."`
	KeepCeremony bool   `json:"keepCeremony,omitempty" doc:"Treat the ceremony as fixed. Otherwise it is late too, unless it has started."`
}

const (
	maxDelayMinutes = 6 * 60 // minutes by which a day runs late; if exceeded: field_invalid
	// DelayWait is how long the messages about a delay wait for another adjustment.
	DelayWait = 10 * time.Second
	// LongestDelayWait is how long they wait at most, if the adjustments go on.
	LongestDelayWait = 30 * time.Second
)

// firstLate returns the time from which a delay applies.
func (sc *Schedule) firstLate(d Delay, now time.Time) (time.Time, error) {
	switch s := sc.find(d.From); {
	case d.Minutes < 0 || d.Minutes > maxDelayMinutes:
		return now, facts.InvalidField("minutes", "%d must be from 0 to %d; for more, change the items", d.Minutes, maxDelayMinutes)
	case !sc.hasTime():
		return now, &event.FieldError{Field: "minutes", Reason: "needs a wedding whose start has a time of day; set the start first"}
	case d.From != "" && (s == nil || !s.timed):
		return now, facts.InvalidField("from", "%.80q is not an item with a start; use an id from the schedule", d.From)
	case d.From != "":
		return s.at, nil
	case sc.ceremonyOverdue(d, now):
		return sc.find(facts.Ceremony).at, nil
	}
	from := now
	next := slices.IndexFunc(sc.slots, func(s *slot) bool { return s.timed && !s.at.Before(now) })
	if next >= 0 && sc.slots[next].at.Sub(now) > outreach.LeadTime && now.Before(sc.at(0)) {
		from = sc.at(0) // no day is under way, so the wedding day is meant
	}
	return from, nil
}

// ceremonyOverdue reports whether the ceremony's time has passed, but a delay says that it is still to come. An adjustment
// concerns the same items, so it leaves a ceremony that the current delay has left.
func (sc *Schedule) ceremonyOverdue(d Delay, now time.Time) bool {
	hasStayed := sc.delayed() && sc.delay.Minutes != 0 && sc.delay.Shifts[facts.Ceremony] == 0
	stays := d.KeepCeremony || hasStayed
	expected := sc.plannedStart().Add(time.Duration(d.Minutes) * time.Minute)
	return !stays && sc.start.Before(now) && expected.After(now)
}

// lateness returns the minutes by which each item is late after a delay. An item that has started keeps its time.
func (sc *Schedule) lateness(d Delay, begun time.Time) map[*slot]int {
	from := begun
	at := slices.IndexFunc(sc.slots, func(s *slot) bool { return s.late != 0 && !s.at.Before(begun) })
	if at >= 0 && sc.delay.Minutes != 0 && d.From == "" {
		from = sc.slots[at].at // an adjustment concerns the same items
	}
	first := sc.minutesOf(from)
	until := sc.at((dayNumber(first-nightEnds)+1)*minutesPerDay + nightEnds)
	if first >= 0 && first < nightEnds { // the night before the wedding is not an evening's end
		until = sc.at(minutesPerDay + nightEnds)
	}
	late := make(map[*slot]int, len(sc.slots))
	for _, s := range sc.slots {
		chain, _ := sc.chain(s)
		root := sc.find(chain[len(chain)-1])
		rootIsEarlier := root.at.Before(begun) || s.late != 0 && root.at.Before(from)
		followsLateItem := d.From != facts.Ceremony && slices.Contains(chain, d.From)
		switch {
		case !s.timed:
		case s.at.Before(from) || !s.at.Before(until):
			late[s] = s.late
		case root.id == facts.Ceremony && !d.KeepCeremony:
			late[s] = d.Minutes
		case root != s && (rootIsEarlier || followsLateItem):
			late[s] = d.Minutes
		case root.id == facts.Ceremony && d.From != "" && d.Minutes != 0: // a late item must not undo the ceremony's own delay
			late[s] = s.late
		}
	}
	return late
}

// addLateness notes how late a person's items are. If the person's own items stay, the ceremony counts, because everybody sees its time.
func (sc *Schedule) addLateness(sheet *event.CallSheet, roles []*team.Participant) {
	if !sc.delayed() || sc.delay.Minutes == 0 {
		return
	}
	late := collect.Filter(sc.slots, func(s *slot) bool { return s.late != 0 && s.concerns(roles) })
	ownIsLate := len(roles) == 0 || slices.ContainsFunc(late, func(s *slot) bool { return s.names(roles) })
	if minutes := sc.delay.Shifts[facts.Ceremony]; minutes != 0 && !ownIsLate {
		sheet.Late, sheet.LateCeremony = minutes, true
		return
	}
	for _, s := range late {
		sheet.Late = max(sheet.Late, s.late)
		sheet.LateVaries = sheet.LateVaries || s.late != late[0].late
	}
}

// DelayedAt returns when the delay was last adjusted, or zero if the times have changed in another way since.
func DelayedAt(fs facts.Set) time.Time {
	own := fs[facts.Delay].Current().Stamp
	if own.Accepted == 0 || slices.ContainsFunc(append(fs.ScheduleParts(), fs.StartFact()), func(name string) bool {
		other := fs[name].Current().Stamp
		return other.After(own) && !facts.SamePublish(other, own)
	}) {
		return time.Time{}
	}
	return time.UnixMicro(own.Accepted)
}

// unpinLateItem makes the item that a delay names follow the ceremony if it is fixed, so that the delay can move it. It returns the
// resulting schedule, in which all items have the same times, and the changes that lead to it.
func (sc *Schedule) unpinLateItem(d Delay) (*Schedule, facts.Changes) {
	s := sc.find(d.From)
	fixed := s != nil && s.id != facts.Ceremony && s.After == ""
	if !fixed || d.Minutes == 0 {
		return sc, facts.Changes{}
	}
	item := sc.scheduled(s).Item
	item.Time, item.Day = "", 0
	item.After = facts.Ceremony
	item.Offset = int(s.at.Sub(sc.plannedStart().Truncate(time.Minute)) / time.Minute)
	name, value := facts.ItemPrefix+s.id, StoredItem(s.id, item)
	values := map[string]string{name: value}
	if sc.delayed() { // the item has not been late so far
		current := sc.delay
		current.Shifts = maps.Clone(current.Shifts)
		collect.Put(&current.Shifts, s.id, -current.Shifts[facts.Ceremony])
		encoded, _ := event.Encode(current) // numbers and text cannot fail
		values[facts.Delay] = string(encoded)
	}
	return sc.With(values), facts.Changes{name: json.RawMessage(value)}
}

// RunLate returns the changes that delay the rest of the day. An item moves unless it has started, is fixed, or follows a fixed
// item that has not started. The item that the delay names moves in any case. Errors are *event.FieldError.
func (sc *Schedule) RunLate(d Delay, now time.Time) (facts.Changes, error) {
	sc = sc.withCeremony()
	from, err := sc.firstLate(d, now)
	if err != nil {
		return nil, err
	}
	sc, changes := sc.unpinLateItem(d)
	late := sc.lateness(d, from)
	next := delay{Minutes: d.Minutes, Date: sc.Date(0), Start: sc.plannedStart().Text, From: d.From, Shifts: map[string]int{}}
	for _, s := range sc.slots {
		if shift := late[s] - late[sc.find(s.After)]; shift != 0 {
			next.Shifts[s.id] = shift
		}
	}
	if d.Minutes > 0 && len(next.Shifts) == 0 {
		return nil, facts.InvalidField("minutes", "would move nothing, because every item has started, is fixed, or follows one that stays; "+
			"change their times, or name an earlier item with from")
	}
	if s := sc.find(facts.Ceremony); late[s] != s.late {
		start := sc.start.Add(time.Duration(late[s]-s.late) * time.Minute)
		if dayNumber(sc.minutesOf(start)) != 0 { // every fixed item would move by a day
			return nil, &event.FieldError{
				Field:  "minutes",
				Reason: fmt.Sprintf("%d would move the ceremony to another date; change the wedding's start, or set keepCeremony", d.Minutes),
			}
		}
		changes[facts.Start] = fact.Time.Encode(start.Format(time.RFC3339))
	}
	differs := d.Minutes != 0
	if sc.delayed() {
		differs = d.Minutes != sc.delay.Minutes || !maps.Equal(next.Shifts, sc.delay.Shifts)
	}
	if differs {
		changes[facts.Delay], _ = event.Encode(next) // numbers and text cannot fail
	}
	return changes, nil
}
