package wedding

import (
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
)

// delay is the value of FactDelay. It leaves the items as they were planned, so that it can be undone.
type delay struct {
	Minutes int    `json:"minutes"`
	Date    string `json:"date"` // of the wedding; a delay does not follow it to another date
	// Shifts has the minutes by which an item is later than the item that it follows makes it. The ceremony's are those
	// by which the wedding's start has been moved.
	Shifts map[string]int `json:"shifts,omitempty"`
}

func readDelay(value string) (d delay) {
	_ = event.Decode([]byte(value), &d) // there may be none
	return d
}

// Delay says how late the day runs.
type Delay struct {
	Minutes      int    `json:"minutes" example:"20" doc:"In total, compared with the plan. 0 undoes the delay."`
	From         string `json:"from,omitempty" doc:"The id of the first item that is late. The default is the first that has not started."`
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
	if p.find(Ceremony) == nil {
		p.put(p.ceremony())
		p.place()
		p.sort()
	}
	from, err := p.firstLate(d, now)
	if err != nil {
		return nil, err
	}
	late := p.lateness(d, from)
	next, changes := delay{Minutes: d.Minutes, Date: p.date(0), Shifts: map[string]int{}}, Changes{}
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
	if text, _ := event.Encode(next); string(text) != w.value(FactDelay) && (d.Minutes != 0 || p.delayed()) {
		changes[FactDelay] = text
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
	}
	from := now
	next := slices.IndexFunc(p.slots, func(s *slot) bool { return s.timed && !s.at.Before(now) })
	if next >= 0 && p.slots[next].at.Sub(now) > noticeBefore && now.Before(p.at(0)) {
		from = p.at(0) // no day is under way, so the wedding day is meant
	}
	return from, nil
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

// misfits reports whether the delay has moved an item past the start of a fixed one that has someone in common with it.
func (p *plan) misfits(s, fixed *slot) bool {
	shift := time.Duration(s.late) * time.Minute
	runsInto := !s.end().Add(-shift).After(fixed.at) && s.end().After(fixed.at)
	passes := s.at.Add(-shift).Before(fixed.at) && !s.at.Before(fixed.at)
	stays := fixed.late == 0 && fixed.After == ""
	collides := runsInto || passes
	if s.late <= 0 || !stays || !collides {
		return false
	}
	return s.forEverybody() || fixed.forEverybody() || slices.ContainsFunc(s.Participants, func(id string) bool { return slices.Contains(fixed.Participants, id) })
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
