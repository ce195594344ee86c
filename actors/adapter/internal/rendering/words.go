package rendering

import (
	"cmp"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wording"
)

// Words is a catalog with the reader's time zone. Types and fields without an entry are shown by their humanized names.
type Words struct {
	*wording.Catalog
	Colon string
	zone  *time.Location
}

// in returns words that show times given in UTC in a wedding's zone, if that is known.
func (w *Words) in(zone string) *Words {
	local := *w
	local.zone = cmp.Or(fact.Location(zone), w.zone)
	return &local
}

// Value formats a payload value for display. It localizes booleans, dates and times, and puts other values on
// one line.
func (w *Words) Value(s string) string {
	switch s {
	case "true":
		return w.Say("yes")
	case "false":
		return w.Say("no")
	}
	if !hasDate(s) {
		return plain.OneLine(s)
	}
	m, err := event.ReadMoment(s)
	if err != nil {
		return plain.OneLine(s)
	}
	if w.zone != nil && isUTC(m) { // other times already have a local offset
		m.Time = m.In(w.zone)
	}
	if m.AllDay {
		return w.longDate(m)
	}
	return w.Date(w.Say("{weekday} {day} {month} {year}, {time} (UTC{offset})"), m.Time)
}

// hasDate reports whether a value begins like 2006-01-02.
func hasDate(s string) bool { return len(s) >= len(time.DateOnly) && s[4] == '-' && s[7] == '-' }

// isUTC reports whether a time was given in UTC, which some libraries write as Z and others as +00:00.
func isUTC(m event.Moment) bool {
	_, offset := m.Zone()
	return offset == 0 && !m.AllDay
}

// longDate returns the weekday and the date.
func (w *Words) longDate(m event.Moment) string {
	return w.Date(w.Say("{weekday} {day} {month} {year}"), m.Time)
}

// Instead appends the previous value, if there is one.
func (w *Words) Instead(value, before string) string {
	if before == "" {
		return value
	}
	return value + " " + w.Say("(was %s)", before)
}

// Count returns a phrase such as "3 more".
func (w *Words) Count(n int) string {
	if n == 1 {
		return w.Say("1 more")
	}
	return w.Say("%d more", n)
}

// Shorten truncates a text to at most the given number of characters. A truncated text ends by saying so.
func (w *Words) Shorten(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	mark := " " + w.Shortened()
	return plain.Shorten(text, max(most-utf8.RuneCountInString(mark), 1)) + mark
}

// Shortened returns the mark that ends an incomplete text.
func (w *Words) Shortened() string { return w.Say("(shortened)") }

// omitted returns the line that replaces the last n lines of a message.
func (w *Words) omitted(n int) Line {
	return Line{Label: w.Say("Not shown"), Value: w.Count(n), custom: true}
}

// title returns the heading for an event type.
func (w *Words) title(eventType string) string {
	if title := w.Title(eventType); title != "" {
		return title
	}
	return humanize(eventType)
}

// Label returns the label for a payload field.
func (w *Words) Label(field string) string {
	if label := w.Catalog.Label(field); label != "" {
		return label
	}
	return humanize(field)
}

// LanguageField returns the language setting of vendors that send messages to people.
func LanguageField() contract.Field {
	return contract.Field{Name: "language", Label: "Language", Default: "en", Help: "the language of the messages: en, fr, de, es or it"}
}

// TimeZoneField returns the time_zone setting of vendors that send messages to people.
func TimeZoneField() contract.Field {
	return contract.Field{Name: "time_zone", Label: "Time zone", Default: "UTC", Example: "Europe/Paris", Help: "the recipients' time zone; times given in UTC are shown in this zone"}
}

// PlannerField returns the setting for the name that messages are sent in.
func PlannerField(help string) contract.Field {
	return contract.Field{Name: "planner", Label: "Planner's name", Example: "Lindenhof Weddings", Help: help}
}

// ReadPlanner returns the setting that PlannerField describes.
func ReadPlanner(f *settings.Form) string {
	return plain.OneLine(f.Matching("planner", `^.{1,60}$`, "a name of at most 60 characters"))
}

// ReadLanguage returns the catalog for the language setting.
func ReadLanguage(f *settings.Form) *wording.Catalog {
	return wording.In(f.OneOf("language", wording.Languages()...))
}
