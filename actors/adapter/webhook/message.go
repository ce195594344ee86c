package webhook

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// The variable with the message that a person would get, and its fields.
const (
	messageVariable = "message"
	fieldSubject    = "subject"
	fieldText       = "text"
	fieldLink       = "link"
)

// The lengths of the fields, in characters. The text fits into the common chats even if each character is escaped.
const (
	maxSubject     = 200
	maxMessageText = 2000
)

var errNoNews = fmt.Errorf("%w: the event has no news for the message", contract.ErrUnsupported)

func messageSettings() []contract.Field {
	return []contract.Field{
		{Name: "language", Label: "Language", Default: "en", Help: "the language of message in the body: en, fr, de, es or it"},
		{Name: "time_zone", Label: "Time zone", Default: "UTC", Example: "Europe/Paris", Help: "the time zone in which message shows times that are given in UTC"},
	}
}

// usesMessage reports whether an expression reads the message.
func usesMessage(f *settings.Form, source string) bool {
	fields, whole := expression.Reads(source, messageVariable)
	for _, field := range fields {
		if field != fieldSubject && field != fieldText && field != fieldLink {
			f.Problem("settings.body", fmt.Sprintf("message has no field %.64q; use %s, %s or %s", field, fieldSubject, fieldText, fieldLink))
		}
	}
	return whole || len(fields) > 0
}

// messageValue returns the variable's value. It describes the event alone if the wedding has no News.
func (c *genericConn) messageValue(d *event.Delivery, ev event.Event, p payload.Object, w *record.Wedding, now time.Time) (map[string]any, error) {
	ev.AcceptedAt = now
	switch duplicate, _ := origin.Removed(d); {
	case w.Status == record.Removed && (duplicate != "" || !cancels(ev.Type)): // a duplicate's wedding goes ahead
		return nil, errNoNews
	case w.Status == record.Removed:
		ev.Current = cmp.Or(w.News, &event.WeddingSummary{Occasion: event.Removal, Withdrawn: true})
		ev.Current.Start = cmp.Or(ev.Current.Start, p.Scalar(payload.CeremonyTime))
	case w.News != nil:
		ev.Current, p = w.News, withoutFacts(p, w)
		if len(w.News.Changes) == 0 && rendering.SaysNothing(ev.Type, p) {
			return nil, errNoNews
		}
		newSchedule := slices.ContainsFunc(w.News.Changes, func(c event.FactChange) bool { return c.Fact == record.FactSchedule })
		if schedule := w.Values[record.FactSchedule]; newSchedule && schedule != "" { // a call sheet takes precedence
			p[payload.Schedule] = fact.List.Encode(schedule)
		}
	}
	if ev.Current != nil {
		ev.Current.Net = true
	}
	m, err := c.builder.BuildFrom(&ev, p)
	if err != nil {
		return nil, err
	}
	return map[string]any{fieldSubject: m.Subject(maxSubject), fieldText: m.PlainWithin(maxMessageText), fieldLink: m.URL}, nil
}

// withoutFacts returns a payload without the values that the wedding knows better.
func withoutFacts(p payload.Object, w *record.Wedding) payload.Object {
	rest := maps.Clone(p)
	delete(rest, payload.WeddingDate)
	for _, f := range weddingFacts() {
		if _, known := w.Values[f.Name]; known {
			delete(rest, f.Field)
			delete(rest, f.PreviousField())
		}
	}
	return rest
}

// UseEventTypes makes the messages follow the product's declarations.
func (c *genericConn) UseEventTypes(types custom.Types) { c.builder.UseEventTypes(types) }
