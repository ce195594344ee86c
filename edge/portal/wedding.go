package portal

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// weddingFacts holds the payload fields that a calendar uses.
type weddingFacts struct {
	CoupleID     json.RawMessage
	WeddingID    json.RawMessage
	CoupleName   string
	CeremonyTime string
	WeddingDate  string
	EndTime      string
	Venue        string
	Room         string
}

func factsOf(ev *event.Event) *weddingFacts {
	var f weddingFacts
	_ = json.Unmarshal(ev.Payload, &f) // fields of the wrong type are ignored
	return &f
}

// ids returns the IDs of an event's wedding, starting with the one that its entry is stored under. It leaves out
// oversized IDs.
func (f *weddingFacts) ids(ev *event.Event) []string {
	ids := slices.DeleteFunc([]string{ev.WeddingID, plainID(f.WeddingID), plainID(f.CoupleID)}, func(id string) bool {
		return id == "" || len(id) > event.MaxIDBytes
	})
	if len(ids) > 0 {
		ids = append(ids, cmp.Or(event.CoupleOf(ev.Channel), ids[0]))
	}
	return addLinks(nil, ids...)
}

// apply updates the calendar with an event's wedding details.
func (c *calendar) apply(ev *event.Event) {
	f := factsOf(ev)
	ids := f.ids(ev)
	if len(ids) == 0 {
		return
	}
	was, stored := c.Weddings[ids[0]]
	w := was
	if f.CoupleName != "" {
		w.Couple = clipped(f.CoupleName)
	}
	if f.Venue != "" {
		w.Venue = clipped(f.Venue)
		if f.Room != "" && !strings.Contains(f.Venue, f.Room) {
			w.Venue = clipped(f.Venue + ", " + f.Room)
		}
	}
	if at, err := event.ReadMoment(cmp.Or(f.CeremonyTime, f.WeddingDate)); err == nil && (f.CeremonyTime != "" || w.Start.IsZero() || w.AllDay) {
		w.Start, w.AllDay, w.End = at.UTC(), at.AllDay, time.Time{}
	}
	if end, err := event.ReadMoment(f.EndTime); err == nil && !end.AllDay && !w.AllDay && end.After(w.Start) {
		w.End = end.UTC()
	}
	switch ev.Type {
	case adapter.TypeWeddingCancelled, adapter.TypeBookingCancelled:
		w.Cancelled = true
	case adapter.TypeWeddingDateChanged, adapter.TypeBookingConfirmed:
		w.Cancelled = false
	}
	if w.details != was.details {
		w.Changed, w.Sequence = ev.AcceptedAt.UTC(), was.Sequence+1
	} else if !stored {
		if len(ids) == 1 {
			return
		}
		w.Changed = ev.AcceptedAt.UTC() // the entry only records that the IDs belong together
	}
	w.Aliases, w.Channels = addLinks(w.Aliases, ids[1:]...), addLinks(w.Channels, ev.Channel)
	c.Weddings[ids[0]] = w
}

// addLinks adds the new values to an entry's aliases or channels, as far as they fit.
func addLinks(all []string, values ...string) []string {
	for _, v := range values {
		if len(all) < maxWeddingLinks && !slices.Contains(all, v) {
			all = append(all, v)
		}
	}
	return all
}

// plainID reads an ID that is a JSON string or number.
func plainID(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) == nil {
		return text
	}
	var number json.Number
	_ = json.Unmarshal(raw, &number) // any other type yields ""
	return number.String()
}

// clipped truncates text to nameKept characters.
func clipped(text string) string {
	if runes := []rune(text); len(runes) > nameKept {
		return string(runes[:nameKept-1]) + "…"
	}
	return text
}

// prune drops weddings that are long past or have an oversized ID. It then drops the earliest ones until the
// calendar is within its limits.
func (c *calendar) prune(now time.Time) {
	maps.DeleteFunc(c.Weddings, func(id string, w wedding) bool {
		return now.Sub(cmp.Or(w.Start, w.Changed)) > keptAfter || len(id) > event.MaxIDBytes
	})
	count, size := 0, 0
	for _, id := range slices.Backward(c.order()) {
		data, err := json.Marshal(map[string]wedding{id: c.Weddings[id]})
		if count, size = count+1, size+len(data); err != nil || count > weddingsKept || size > maxCalendarBytes {
			delete(c.Weddings, id)
		}
	}
}

// order returns the wedding IDs, earliest wedding first.
func (c *calendar) order() []string {
	return slices.SortedFunc(maps.Keys(c.Weddings), func(a, b string) int {
		return cmp.Or(c.Weddings[a].Start.Compare(c.Weddings[b].Start), cmp.Compare(a, b))
	})
}

// listed is like order, without the entries that have no details yet.
func (c *calendar) listed() []string {
	return slices.DeleteFunc(c.order(), func(id string) bool { return c.Weddings[id].details == details{} })
}

// ics serializes the calendar (RFC 5545; RFC 7986 for its name and refresh interval).
func (c *calendar) ics(id string) string {
	t := textsIn(c.Language)
	name := t.weddings
	if c.Name != "" {
		name += " · " + c.Name
	}
	cal := ics.NewCalendar()
	cal.SetProductId("-//wedsync//wedsync//" + strings.ToUpper(t.code))
	cal.SetMethod(ics.MethodPublish)
	cal.SetName(name)
	cal.SetXWRCalName(name)
	cal.SetRefreshInterval("PT1H") // the library adds VALUE=DURATION
	cal.SetXPublishedTTL("PT1H")
	for _, wedding := range c.order() {
		w := c.Weddings[wedding]
		if w.Start.IsZero() {
			continue
		}
		e := cal.AddEvent(hashOf(wedding) + "." + id + "@wedsync")
		e.SetDtStampTime(w.Changed)
		e.SetModifiedAt(w.Changed)
		e.SetSequence(w.Sequence)
		if w.AllDay {
			e.SetAllDayStartAt(w.Start)
			e.SetAllDayEndAt(w.Start.AddDate(0, 0, 1))
		} else {
			e.SetStartAt(w.Start)
			e.SetEndAt(cmp.Or(w.End, w.Start.Add(time.Hour)))
		}
		summary := cmp.Or(w.Couple, t.wedding)
		if w.Cancelled { // not every calendar app displays the status
			summary = t.cancelled + ": " + summary
			e.SetStatus(ics.ObjectStatusCancelled)
			e.SetTimeTransparency(ics.TransparencyTransparent)
		}
		e.SetSummary(summary)
		if w.Venue != "" {
			e.SetLocation(w.Venue)
		}
	}
	return cal.Serialize(ics.WithNewLine("\r\n"))
}
