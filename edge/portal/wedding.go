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

// apply updates the calendar with an event's wedding details.
func (c *calendar) apply(ev *event.Event) {
	var f weddingFacts
	_ = json.Unmarshal(ev.Payload, &f) // fields of the wrong type are ignored
	id := cmp.Or(ev.WeddingID, plainID(f.WeddingID), plainID(f.CoupleID))
	if id == "" {
		return
	}
	was := c.Weddings[id]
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
	if w != was {
		w.Changed, w.Sequence = ev.AcceptedAt.UTC(), was.Sequence+1
		c.Weddings[id] = w
	}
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

// prune drops weddings that are long past, and the earliest ones if there are too many.
func (c *calendar) prune(now time.Time) {
	maps.DeleteFunc(c.Weddings, func(_ string, w wedding) bool {
		return now.Sub(cmp.Or(w.Start, w.Changed)) > keptAfter
	})
	for _, id := range c.order()[:max(0, len(c.Weddings)-weddingsKept)] {
		delete(c.Weddings, id)
	}
}

// order returns the wedding IDs, earliest wedding first.
func (c *calendar) order() []string {
	return slices.SortedFunc(maps.Keys(c.Weddings), func(a, b string) int {
		return cmp.Or(c.Weddings[a].Start.Compare(c.Weddings[b].Start), cmp.Compare(a, b))
	})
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
	cal.SetRefreshInterval("PT1H", ics.WithValue("DURATION"))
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
