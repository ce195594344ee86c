package email

import (
	"cmp"
	"maps"
	"math"
	"net/mail"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// invitation is a wedding's calendar entry (RFC 5545). The organizer and attendees are added from the current
// settings when it is sent.
//
// All invitations that one integration sends for one wedding have the same UID; see uid.
//
// Sequence is the payload's "sequence" field if present. Otherwise it is derived from the time of the wedding's
// last change, or of the event. Calendars need only a higher number, not a consecutive one (RFC 5546, 2.1.4). A publisher
// that sets "sequence" must set it in every event, because its numbers are lower than the time-based ones.
type invitation struct {
	Method      string    `json:"method"` // REQUEST or CANCEL
	UID         string    `json:"uid"`    // the part before "@"; earlier releases stored the whole UID
	Sequence    int       `json:"sequence"`
	Stamp       time.Time `json:"stamp"`
	Start       time.Time `json:"start,omitzero"`
	End         time.Time `json:"end,omitzero"`
	AllDay      bool      `json:"allDay,omitempty"` // Start and End are dates, and End is exclusive
	Summary     string    `json:"summary"`
	Location    string    `json:"location,omitempty"`
	Description string    `json:"description,omitempty"`

	Days []*invitation `json:"days,omitempty"` // see otherDays
}

// defaultDuration is the length of a calendar entry whose event has no end time.
const defaultDuration = time.Hour

// invite returns the invitation for an event, or nil if the event does not affect calendars.
func invite(ev *event.Event, n *rendering.Message, p payload.Object) (*invitation, error) {
	w, required := ev.Current, requiresInvitation(ev, p)
	switch {
	case ev.Test:
		return nil, nil
	case w == nil && required:
		return newInvitation(ev, n, p, ev.Type == event.TypeWeddingCancelled || ev.Type == event.TypeBookingCancelled)
	case w == nil && ev.Type == event.TypeWeddingDateChanged:
		return inviteWithoutTime(ev, n, p), nil
	case w == nil || !affectsCalendar(ev, p):
		return nil, nil
	}
	calledOff := w.Cancelled || w.Withdrawn || n.Cancels
	i, err := newInvitation(ev, n, forCalendar(p, w), calledOff || isPostponed(w))
	if err != nil && !required { // the mail is useful without it
		return nil, nil
	}
	if err == nil {
		i.addEntries(w)
	}
	return i, err
}

// requiresInvitation reports whether an event needs an invitation even if nothing else is known about its wedding.
func requiresInvitation(ev *event.Event, p payload.Object) bool {
	switch ev.Type {
	case event.TypeWeddingCancelled:
		return true
	case event.TypeBookingCancelled: // withdraws the entry that booking.confirmed created
		return rendering.WeddingOf(ev, p) != ""
	case event.TypeTimelineUpdated, event.TypeBookingConfirmed, event.TypeWeddingDateChanged:
		return p.Has(payload.CeremonyTime)
	}
	return false
}

// inviteWithoutTime returns the invitation for a date change without a ceremonyTime, when no wedding is known. It is for
// the whole of the new day or, without one, withdraws the entry. It is nil if the event does not say enough.
func inviteWithoutTime(ev *event.Event, n *rendering.Message, p payload.Object) *invitation {
	own := maps.Clone(p)
	delete(own, payload.EndTime)
	if own[payload.CeremonyTime] = p[payload.WeddingDate]; n.Cancels {
		own[payload.CeremonyTime] = p["previousCeremonyTime"]
	}
	i, _ := newInvitation(ev, n, own, n.Cancels) // the mail is useful without it
	return i
}

func newInvitation(ev *event.Event, n *rendering.Message, p payload.Object, cancelled bool) (*invitation, error) {
	i := &invitation{Method: string(ics.MethodRequest)}
	if cancelled {
		i.Method = string(ics.MethodCancel)
	}
	id := rendering.WeddingOf(ev, p)
	if id == "" {
		return nil, &contract.EncodeError{Field: payload.CoupleID, Reason: "is missing; it is needed to identify the calendar entry"}
	}
	i.UID = protocol.WeddingKey(id)
	i.Stamp = ev.OccurredAt.UTC().Truncate(time.Second)
	i.Summary, i.Description = n.Words.Say("Wedding"), n.Description()
	if n.Couple != "" {
		i.Summary += n.Words.Colon + n.Couple
	}
	i.Location = plain.Shorten(plain.OneLine(p.Scalar(payload.Venue)), 200)
	if err := cmp.Or(i.sequence(ev, p), i.times(p)); err != nil {
		return nil, err
	}
	return i, nil
}

func (i *invitation) sequence(ev *event.Event, p payload.Object) error {
	n, given, err := p.Int(payload.Sequence)
	switch {
	case given:
	case ev.Current != nil && ev.Current.Sequence > 0:
		n = ev.Current.Sequence
	default:
		n = int(ev.AcceptedAt.Sub(sequenceFrom)/(time.Second/4)) & math.MaxInt32
	}
	i.Sequence = n
	return err
}

// sequenceFrom is the epoch of time-based sequence numbers. Counted in quarter seconds, they fit a 31-bit
// iCalendar integer until 2037, and they exceed the log positions that earlier releases used.
var sequenceFrom = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// uid returns the globally unique ID of the entry, built from the wedding, the integration and the sender's
// domain. Integrations created by an earlier release keep the old format, so that updates still match the
// entries they sent.
func (i *invitation) uid(in calendarSource, domain string) string {
	switch {
	case strings.Contains(i.UID, "@"):
		return i.UID
	case !in.uniqueUID:
		return i.UID + "@wedsync"
	}
	return i.UID + "." + in.id + "@" + domain
}

// calendarSource identifies the integration that sends a calendar entry.
type calendarSource struct {
	id        string
	uniqueUID bool // UIDs include the integration ID; false for integrations created by an earlier release
}

func (i *invitation) times(p payload.Object) error {
	if i.Method == string(ics.MethodCancel) && !p.Has(payload.CeremonyTime) {
		return nil
	}
	start, err := p.NeedMoment(payload.CeremonyTime)
	if err != nil {
		return err
	}
	i.AllDay, i.Start, i.End = start.AllDay, start.UTC(), start.Add(defaultDuration).UTC()
	if start.AllDay {
		i.End = start.AddDate(0, 0, 1)
	}
	if !p.Has(payload.EndTime) {
		return nil
	}
	end, err := p.NeedMoment(payload.EndTime)
	switch {
	case err != nil:
		return err
	case start.AllDay:
		year, month, day := end.Date()
		end.Time = time.Date(year, month, day+1, 0, 0, 0, 0, time.UTC)
	case end.AllDay, end.Equal(start.Time): // neither gives a duration
		return nil
	}
	if !end.After(start.Time) {
		return &contract.EncodeError{Field: payload.EndTime, Reason: "must be after ceremonyTime"}
	}
	i.End = end.UTC()
	return nil
}

// text serializes the invitation as an iCalendar object. A REQUEST or CANCEL must have a single UID, so the recipient's other days
// follow in a second object, which the sender attaches as a file of its own.
func (i *invitation) text(in calendarSource, from *mail.Address, to []*mail.Address) string {
	cal := newCalendar(ics.Method(i.Method))
	e := i.addTo(cal, in, from)
	for _, a := range to {
		e.AddProperty(withName(ics.ComponentPropertyAttendee, a), "mailto:"+a.Address, ics.ParticipationStatusNeedsAction, ics.WithRSVP(true))
	}
	text := cal.Serialize(ics.WithNewLine("\r\n"))
	if len(i.Days) > 0 {
		text += publish(i.otherDays(), in, from)
	}
	return text
}

// publish serializes the entries of several weddings or days as one iCalendar object. A REQUEST must have a single UID, so it uses
// PUBLISH, which has no attendees (RFC 5546, 3.2.1). The entries keep the UIDs of their invitations.
func publish(entries []*invitation, in calendarSource, from *mail.Address) string {
	cal := newCalendar(ics.MethodPublish)
	for _, i := range entries {
		i.addTo(cal, in, from)
		for _, day := range i.otherDays() {
			day.addTo(cal, in, from)
		}
	}
	return cal.Serialize(ics.WithNewLine("\r\n"))
}

func newCalendar(method ics.Method) *ics.Calendar {
	cal := ics.NewCalendar()
	cal.SetProductId("-//wedsync//wedsync//EN")
	cal.SetMethod(method)
	return cal
}

// addTo adds the entry to a calendar, without attendees.
func (i *invitation) addTo(cal *ics.Calendar, in calendarSource, from *mail.Address) *ics.VEvent {
	e := cal.AddEvent(i.uid(in, domainOf(from.Address)))
	e.SetDtStampTime(i.Stamp)
	e.SetSequence(i.Sequence)
	switch {
	case i.Start.IsZero():
	case i.AllDay:
		e.SetAllDayStartAt(i.Start)
		e.SetAllDayEndAt(i.End)
	default:
		e.SetStartAt(i.Start)
		e.SetEndAt(i.End)
	}
	e.SetSummary(i.Summary)
	if i.Location != "" {
		e.SetLocation(i.Location)
	}
	if i.Description != "" {
		e.SetDescription(i.Description)
	}
	e.SetStatus(ics.ObjectStatusConfirmed)
	if i.Method == string(ics.MethodCancel) {
		e.SetStatus(ics.ObjectStatusCancelled)
	}
	e.AddProperty(withName(ics.ComponentPropertyOrganizer, from), "mailto:"+from.Address)
	return e
}

// withName appends the CN parameter of an address to the name of a property. The library would escape an apostrophe in a
// parameter with a backslash, which RFC 5545 section 3.2 does not provide for.
func withName(property ics.ComponentProperty, a *mail.Address) ics.ComponentProperty {
	name := plain.OneLine(strings.NewReplacer(`"`, " ", `\`, " ", ";", " ", ":", " ", ",", " ").Replace(a.Name))
	if name == "" {
		return property
	}
	return property + ics.ComponentProperty(";CN="+name)
}
