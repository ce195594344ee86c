package wedding

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// These methods compare the schedule with what a recipient holds; see Sheets.

// currentFor is like current, for one recipient.
func (w *Wedding) currentFor(r *Recipient, name string) Held {
	if name == FactSchedule && r.Personal {
		return w.personalSheet(w.PersonKey(r), w.currentList())
	}
	return w.current(name)
}

// personalSheet turns the result of currentList into a person's schedule. Once there are items, its stamp orders her values, whichever
// events have caused them.
func (w *Wedding) personalSheet(key string, h Held) Held {
	h.Value = w.scheduleFor(key)
	if w.itemized() {
		h.Stamp.At, h.Stamp.Accepted = w.Sheets.At, w.Sheets.At
	}
	return h
}

// currentList is current for the schedule.
func (w *Wedding) currentList() Held {
	newest := w.newestPart()
	if w.Sheets == nil {
		return Held{Value: short(FactSchedule, newest.Value), Stamp: newest.Stamp}
	}
	if start := w.claimOf(FactStart); w.itemized() && start.Stamp.After(newest.Stamp) {
		newest = start
	}
	return Held{Value: w.Sheets.List, Stamp: newest.Stamp}
}

// newestPart returns the newest claim behind the schedule.
func (w *Wedding) newestPart() (newest Claim) {
	for name, f := range w.Facts {
		if c := f.Current(); (name == FactSchedule || isPart(name)) && c.Stamp.After(newest.Stamp) {
			newest = c
		}
	}
	return newest
}

// isWholeList reports whether a value stands for the current schedule as a whole.
func (w *Wedding) isWholeList(value string) bool {
	newest := w.newestPart()
	if value == w.current(FactSchedule).Value {
		return true
	}
	isNewestList := strings.HasPrefix(newest.Value, "[") && value == hash(newest.Value)
	return isNewestList && (!w.itemized() || !w.claimOf(FactStart).Stamp.After(newest.Stamp))
}

// knowsDate reports whether a recipient holds a start on the wedding's date.
func (w *Wedding) knowsDate(r *Recipient) bool {
	held := r.Holds[FactStart].Value
	return held != "" && dayOf(w.local(held)).Equal(dayOf(w.Start()))
}

// Personal returns what a delivery says to a recipient if it was composed without the wedding. A person who has had the whole list
// has had her part of it.
func (w *Wedding) Personal(r *Recipient, c event.Content) event.Content {
	at := slices.IndexFunc(c.Facts, func(f event.Fact) bool { return f.Name == FactSchedule })
	if at < 0 || !r.Personal || w.Sheets == nil {
		return c
	}
	if value := c.Facts[at].Value; value == "" || isSheet(value) || !w.isWholeList(value) {
		return c
	}
	return w.withSheet(r, c)
}

// withSheet returns the content of a message that also has a person's current items. The message's position identifies it.
func (w *Wedding) withSheet(r *Recipient, c event.Content) event.Content {
	own := w.currentFor(r, FactSchedule)
	own.Stamp.Seq = newest(c).Seq
	if at := slices.IndexFunc(c.Facts, func(f event.Fact) bool { return f.Name == FactSchedule }); at >= 0 && !w.itemized() {
		own.Stamp = c.Facts[at].Stamp // so that a correction can repeat the list's event
	}
	c.Facts = append(slices.DeleteFunc(slices.Clone(c.Facts), func(f event.Fact) bool { return f.Name == FactSchedule }),
		event.Fact{Name: FactSchedule, Value: own.Value, Stamp: own.Stamp})
	return c
}
