package portal

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// feed returns a calendar's iCalendar text, and notes the UIDs and sequence numbers in it.
func (c *Calendars) feed(ctx context.Context, id string, one *calendar) (string, error) {
	all, err := c.weddingsOf(ctx, one, nil)
	if err != nil {
		return "", err
	}
	if one.serve(all) {
		_, err := c.change(ctx, id, func(one *calendar) (bool, error) { return one.Secret != "" && one.serve(all), nil })
		if err != nil && ctx.Err() == nil { // the feed is correct without it
			c.cfg.Logger.Warn().Err(err).Msg("could not store a calendar's sequence numbers")
		}
	}
	return one.ics(id, all), nil
}

// serve updates Served, and reports whether it changed.
func (c *calendar) serve(all []listing) bool {
	served := map[string]int{}
	if len(c.Served) < 2*maxListedWeddings { // a wedding may be listed again
		maps.Copy(served, c.Served)
	}
	for _, l := range all {
		if !l.Start.IsZero() {
			served[l.uid] = max(l.sequence, c.Served[l.uid])
		}
	}
	changed := !maps.Equal(served, c.Served)
	c.Served = served
	return changed
}

// state returns the word for a wedding that does not take place on its listed date, or "".
func (l *listing) state(t lang) string {
	switch {
	case l.Cancelled:
		return t.say("Cancelled|wedding")
	case l.postponed:
		return t.say("Postponed")
	}
	return ""
}

// ics serializes the calendar (RFC 5545; RFC 7986 for its name and refresh interval).
func (c *calendar) ics(id string, all []listing) string {
	t := portalLang(c.Language)
	name := t.say("Weddings")
	if c.Name != "" {
		name += " · " + c.Name
	}
	cal := ics.NewCalendar()
	cal.SetProductId("-//wedsync//wedsync//" + strings.ToUpper(string(t)))
	cal.SetMethod(ics.MethodPublish)
	cal.SetName(name)
	cal.SetXWRCalName(name)
	cal.SetRefreshInterval("PT1H") // the library adds VALUE=DURATION
	cal.SetXPublishedTTL("PT1H")
	for _, w := range all {
		if w.Start.IsZero() {
			continue
		}
		sheet := c.sheetOf(&w)
		main, others := adapter.CalendarDays(sheet)
		w.addTo(cal, w.uid+"."+id, t, main, sheet)
		for _, day := range others {
			if !day.Off { // a subscriber drops an entry that the feed no longer has
				w.addTo(cal, fmt.Sprintf("%s.day%d.%s", w.uid, day.Day, id), t, &day, sheet)
			}
		}
	}
	if len(cal.Components) == 0 { // RFC 5545 section 3.6 requires one
		utc := cal.AddTimezone("UTC").AddStandard()
		utc.SetProperty(ics.ComponentPropertyDtStart, "19700101T000000")
		utc.SetProperty(ics.ComponentProperty(ics.PropertyTzoffsetfrom), "+0000")
		utc.SetProperty(ics.ComponentProperty(ics.PropertyTzoffsetto), "+0000")
	}
	return cal.Serialize(ics.WithNewLine("\r\n"))
}

// sheetOf returns the call sheet of the calendar's owner, or nil if she has no hours of her own at the wedding.
func (c *calendar) sheetOf(l *listing) *event.CallSheet {
	if len(c.Owner) == 0 || l.record == nil {
		return nil
	}
	if p := l.record.ParticipantOf(c.principal()); p != nil {
		if sheet := l.record.CallSheet(p.PersonKey()); sheet != nil && slices.ContainsFunc(sheet.Days, func(d event.WorkDay) bool { return !d.Off }) {
			return sheet
		}
	}
	return nil
}

// addTo adds an entry for one of the owner's days or, if day is nil, with the wedding's own times. sheet may be nil.
func (l *listing) addTo(cal *ics.Calendar, uid string, t lang, day *event.WorkDay, sheet *event.CallSheet) {
	w, date := l.details, ""
	if day != nil {
		start, _ := event.ReadMoment(day.Start) // the wedding has written it
		end, _ := event.ReadMoment(day.End)     // zero if there is none
		w.Start, w.End, w.AllDay, w.Venue = start.UTC(), end.UTC(), false, cmp.Or(strings.Join(strings.Fields(day.Place), " "), w.Venue)
		date = start.Format(time.DateOnly)
	} else if sheet != nil {
		date = l.record.Start().Format(time.DateOnly)
	}
	e := cal.AddEvent(uid + "@wedsync")
	e.SetDtStampTime(l.changed)
	e.SetModifiedAt(l.changed)
	e.SetSequence(l.sequence)
	if w.AllDay {
		e.SetAllDayStartAt(w.Start)
		e.SetAllDayEndAt(w.Start.AddDate(0, 0, 1))
	} else {
		e.SetStartAt(w.Start)
		e.SetEndAt(cmp.Or(w.End, w.Start.Add(time.Hour)))
	}
	summary := cmp.Or(w.Couple, t.say("Wedding"))
	if state := l.state(t); state != "" { // not every calendar app displays the status
		summary = state + ": " + summary
		e.SetStatus(ics.ObjectStatusCancelled)
		e.SetTimeTransparency(ics.TransparencyTransparent)
	} else if sheet != nil {
		e.SetDescription(adapter.Agenda(sheet.Lines, date, t.catalog()))
	}
	e.SetSummary(summary)
	if w.Venue != "" {
		e.SetLocation(w.Venue)
	}
}
