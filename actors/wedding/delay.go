package wedding

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
)

// delay is the value of FactDelay. It leaves the items as they were planned and has the planned start, so that it can be undone.
type delay struct {
	Minutes int    `json:"minutes"`
	Date    string `json:"date"`            // of the wedding, for earlier releases
	Start   string `json:"start,omitempty"` // as it was planned
	// Shifts has the minutes by which an item is later than the item that it follows makes it. The ceremony's are those
	// by which the wedding's start has been moved.
	Shifts map[string]int `json:"shifts,omitempty"`
}

func readDelay(value string) (d delay) {
	_ = event.Decode([]byte(value), &d) // there may be none
	return d
}

// delayOf reads a claim of FactDelay. A delay from an earlier release has no planned start, so that is derived.
func (w *Wedding) delayOf(c Claim) delay {
	d := readDelay(c.Value)
	if d.Start == "" && d.Date != "" {
		d.Start = w.startAt(c.Stamp).Add(-d.ceremonyShift()).Format(time.RFC3339)
	}
	return d
}

func (d delay) ceremonyShift() time.Duration { return time.Duration(d.Shifts[Ceremony]) * time.Minute }

// delayedStart returns the wedding's start with the delay.
func (d delay) delayedStart() time.Time { return moment(d.Start).Add(d.ceremonyShift()) }

// restatesPlan reports whether a start is the planned one of a ceremony that is late, and thus says nothing new. current is
// the start that it would replace.
func (d delay) restatesPlan(start string, current event.Moment) bool {
	return d.Shifts[Ceremony] != 0 && d.delayedStart().Equal(current.Time) && Same(FactStart, start, d.Start)
}

// keepDelay returns the claim to store for a stated start. If that only restates the plan, the delayed start follows it immediately,
// and the event's own value counts as outdated.
func (w *Wedding) keepDelay(c Claim, s *Statement) Claim {
	at := w.Facts[FactDelay].indexAt(c.Stamp)
	if at < 0 || s.states(FactDelay) {
		return c
	}
	if current := w.startAt(c.Stamp); w.delayOf(w.Facts[FactDelay].Claims[at]).restatesPlan(c.Value, current) {
		c.Value = current.Text
		c.Stamp.At++
	}
	return c
}

// plannedStart returns the wedding's start without the delay.
func (p *plan) plannedStart() event.Moment {
	if !p.delayed() || p.delay.Shifts[Ceremony] == 0 {
		return p.start
	}
	planned := p.start.Add(-p.delay.ceremonyShift())
	return event.Moment{Time: planned, Text: planned.Format(time.RFC3339)}
}

// Delay says how late the day runs.
type Delay struct {
	Minutes      int    `json:"minutes" example:"20" doc:"In total, compared with the plan. 0 undoes the delay."`
	From         string `json:"from,omitempty" doc:"The id of the first item that is late. The default is the first that has not started, or the ceremony if the delay would put it in the future."`
	KeepCeremony bool   `json:"keepCeremony,omitempty" doc:"Treat the ceremony as fixed. Otherwise it is late too, unless it has started."`
}

const (
	maxDelayMinutes = 6 * 60
	// delayWait is how long the messages about a delay wait for another adjustment.
	delayWait = 10 * time.Second
	// longestDelayWait is how long they wait at most, if the adjustments go on.
	longestDelayWait = 30 * time.Second
)

// RunLate returns the changes that delay the rest of the day. An item moves unless it has started, is fixed, or follows a fixed
// item that has not started. Errors are *event.FieldError.
func (w *Wedding) RunLate(d Delay, now time.Time) (Changes, error) {
	p := w.derivePlan()
	p.ensureCeremony()
	from, err := p.firstLate(d, now)
	if err != nil {
		return nil, err
	}
	late := p.lateness(d, from)
	next, changes := delay{Minutes: d.Minutes, Date: p.date(0), Start: p.plannedStart().Text, Shifts: map[string]int{}}, Changes{}
	for _, s := range p.slots {
		if shift := late[s] - late[p.find(s.After)]; shift != 0 {
			next.Shifts[s.id] = shift
		}
	}
	if d.Minutes > 0 && len(next.Shifts) == 0 {
		return nil, &event.FieldError{Field: "minutes", Reason: "would move nothing, because every item has started, is fixed, or follows one that stays; change their times, or name an earlier item with from"}
	}
	if s := p.find(Ceremony); late[s] != s.late {
		start := p.start.Add(time.Duration(late[s]-s.late) * time.Minute)
		if dayNumber(p.minutesOf(start)) != 0 { // every fixed item would move by a day
			return nil, &event.FieldError{Field: "minutes", Reason: fmt.Sprintf("%d would move the ceremony to another date; change the wedding's start, or set keepCeremony", d.Minutes)}
		}
		changes[FactStart] = fact.Time.Encode(start.Format(time.RFC3339))
	}
	differs := d.Minutes != 0
	if p.delayed() {
		differs = d.Minutes != p.delay.Minutes || !maps.Equal(next.Shifts, p.delay.Shifts)
	}
	if differs {
		changes[FactDelay], _ = event.Encode(next) // numbers and text cannot fail
	}
	return changes, nil
}

// firstLate returns the time from which a delay applies.
func (p *plan) firstLate(d Delay, now time.Time) (time.Time, error) {
	switch s := p.find(d.From); {
	case d.Minutes < 0 || d.Minutes > maxDelayMinutes:
		return now, &event.FieldError{Field: "minutes", Reason: fmt.Sprintf("%d must be from 0 to %d; for more, change the items", d.Minutes, maxDelayMinutes)}
	case !p.hasTime():
		return now, &event.FieldError{Field: "minutes", Reason: "needs a wedding whose start has a time of day; set the start first"}
	case d.From != "" && (s == nil || !s.timed):
		return now, &event.FieldError{Field: "from", Reason: fmt.Sprintf("%.80q is not an item with a start; use an id from the schedule", d.From)}
	case d.From != "":
		return s.at, nil
	case p.ceremonyOverdue(d, now):
		return p.find(Ceremony).at, nil
	}
	from := now
	next := slices.IndexFunc(p.slots, func(s *slot) bool { return s.timed && !s.at.Before(now) })
	if next >= 0 && p.slots[next].at.Sub(now) > noticeBefore && now.Before(p.at(0)) {
		from = p.at(0) // no day is under way, so the wedding day is meant
	}
	return from, nil
}

// ceremonyOverdue reports whether the ceremony's time has passed, but a delay says that it is still to come. An adjustment
// concerns the same items, so it leaves a ceremony that the current delay has left.
func (p *plan) ceremonyOverdue(d Delay, now time.Time) bool {
	spared := d.KeepCeremony || p.delayed() && p.delay.Minutes != 0 && p.delay.Shifts[Ceremony] == 0
	expected := p.plannedStart().Add(time.Duration(d.Minutes) * time.Minute)
	return !spared && p.start.Before(now) && expected.After(now)
}

// lateness returns the minutes by which each item is late after a delay. An item that has started keeps its time.
func (p *plan) lateness(d Delay, begun time.Time) map[*slot]int {
	from := begun
	at := slices.IndexFunc(p.slots, func(s *slot) bool { return s.late != 0 && !s.at.Before(begun) })
	if at >= 0 && p.delay.Minutes != 0 && d.From == "" {
		from = p.slots[at].at // an adjustment concerns the same items
	}
	first := p.minutesOf(from)
	until := p.at((dayNumber(first-nightEnds)+1)*minutesPerDay + nightEnds)
	if first >= 0 && first < nightEnds { // the night before the wedding is not an evening's end
		until = p.at(minutesPerDay + nightEnds)
	}
	late := make(map[*slot]int, len(p.slots))
	for _, s := range p.slots {
		chain, _ := p.chain(s)
		root := p.find(chain[len(chain)-1])
		rootIsEarlier := root.at.Before(begun) || s.late != 0 && root.at.Before(from)
		switch {
		case !s.timed:
		case s.at.Before(from) || !s.at.Before(until):
			late[s] = s.late
		case root.id == Ceremony && !d.KeepCeremony:
			late[s] = d.Minutes
		case root != s && rootIsEarlier:
			late[s] = d.Minutes
		}
	}
	return late
}

// delayedAt returns when the delay was last adjusted, or zero if the times have changed in another way since.
func (w *Wedding) delayedAt() time.Time {
	own := w.Facts[FactDelay].Current().Stamp
	if own.Accepted == 0 || slices.ContainsFunc(append(w.parts(), w.startFact()), func(name string) bool {
		other := w.Facts[name].Current().Stamp
		return other.After(own) && !samePublish(other, own)
	}) {
		return time.Time{}
	}
	return time.UnixMicro(own.Accepted)
}

// DelayRecipients returns the addresses that will be told about the current delay. It changes the wedding, so use it on a copy.
func (w *Wedding) DelayRecipients(dir Directory) (all []Address) {
	if at := w.delayedAt(); !at.IsZero() {
		w.Notices = nil
		w.BringUpToDate(dir, at.Add(delayWait))
	}
	for _, n := range w.Notices {
		if n.Update != nil && n.Update.Occasion == event.Delayed {
			all = append(all, n.To)
		}
	}
	return all
}
