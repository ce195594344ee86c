package adapter

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
)

// notice is the human-readable form of an event, shared by Slack, WhatsApp, SMS and email. It does not depend
// on the order of the payload's keys.
type notice struct {
	words    *words
	title    string // such as "Timeline updated"
	couple   string // the couple, or the system for an outage; may be empty
	lines    []line // facts, the most important first
	schedule []string
	notes    string
	alert    bool // an alert: the title is the whole message, and there is no couple
}

type line struct{ label, value string }

// Size limits of a notice. Each vendor's limits apply in addition.
const (
	maxNoticeLines    = 40
	maxNoticeSchedule = 100
	maxNoticeValue    = 2000 // characters
)

// leadingFields returns the payload fields that are shown first, in order.
func leadingFields() []string {
	return []string{
		fieldCeremonyTime, fieldEndTime, fieldDate, fieldAvailable, fieldVenue, fieldRoom, fieldCapacity, fieldGuestCount, fieldLayout,
		fieldSetupTime, fieldStatus, fieldReason,
	}
}

// noticeBuilder builds notices in one language. It is immutable.
type noticeBuilder struct {
	words     *words
	leading   []string
	isLeading map[string]bool // by field
}

func newNoticeBuilder(w *words) *noticeBuilder {
	t := &noticeBuilder{words: w, leading: leadingFields(), isLeading: map[string]bool{}}
	for _, k := range t.leading {
		t.isLeading[k] = true
	}
	return t
}

// build returns the notice for an event, and the decoded payload.
func (t *noticeBuilder) build(ev *event.Event) (*notice, payload, error) {
	p, err := readPayload(ev)
	if err != nil {
		return nil, nil, err
	}
	n := &notice{words: t.words, title: t.words.title(ev.Type)}
	if status, _ := scalar(p[fieldStatus]); status != "" && event.IsAlert(ev.Type) {
		n.alert, n.title, n.notes = true, oneLine(status), notesOf(p) // the other fields are meant for programs
		return n, p, nil
	}
	if w := ev.Current; w != nil && w.Couple != "" {
		p.complete(fieldCoupleName, w.Couple, w)
	}
	about := []string{fieldCoupleName, fieldCoupleID}
	if ev.Type == event.OutageStarted || ev.Type == event.OutageEnded {
		about = []string{fieldSystem}
	}
	for _, name := range about {
		if s, ok := scalar(p[name]); ok && n.couple == "" {
			n.couple = shorten(oneLine(s), 120)
		}
	}
	if n.notes = notesOf(p); n.notes == "" && ev.Type == event.OutageStarted {
		n.notes = t.words.outageAdvice
	}
	n.schedule = t.words.schedules(p[fieldSchedule])
	for _, k := range t.leading {
		n.add(p, k)
	}
	for _, name := range sortedKeys(p) {
		if !t.isLeading[name] && !hidden(p, name) && !slices.Contains(about, name) {
			n.add(p, name)
		}
	}
	return n, p, nil
}

func notesOf(p payload) string {
	s, _ := scalar(p[fieldNotes])
	return shorten(strings.TrimSpace(s), maxNoticeValue)
}

// add appends a line for a scalar field, including its previous value if the payload has one.
func (n *notice) add(p payload, name string) {
	value, ok := scalar(p[name])
	if !ok || value == "" || len(n.lines) == maxNoticeLines {
		return
	}
	value = n.words.value(value)
	if before, ok := scalar(p[previous(name)]); ok && before != "" {
		value += " " + strings.Replace(n.words.was, "%s", n.words.value(before), 1)
	}
	n.lines = append(n.lines, line{n.words.label(name), shorten(value, maxNoticeValue)})
}

// hidden reports whether a field gets no line, because it is an ID or is shown elsewhere in the notice.
func hidden(p payload, name string) bool {
	switch name {
	case "", fieldCoupleName, fieldSchedule, fieldNotes, fieldSequence:
		return true
	}
	if rest, ok := strings.CutPrefix(name, "previous"); ok && rest != "" {
		_, paired := scalar(p[strings.ToLower(rest[:1])+rest[1:]])
		return paired
	}
	return strings.HasSuffix(name, "Id")
}

func previous(name string) string { return "previous" + strings.ToUpper(name[:1]) + name[1:] }

// schedules returns one string per schedule entry. A schedule is a string, or an array of strings or of
// {time, title} objects. Other values are ignored.
func (w *words) schedules(raw json.RawMessage) []string {
	if s, ok := scalar(raw); ok {
		if s = strings.TrimSpace(s); s == "" {
			return nil
		}
		return []string{shorten(s, maxNoticeValue)}
	}
	var items []json.RawMessage
	if len(raw) == 0 || json.Unmarshal(raw, &items) != nil {
		return nil
	}
	var all []string
	for _, item := range items[:min(len(items), maxNoticeSchedule)] {
		s, ok := scalar(item)
		if !ok {
			var entry map[string]json.RawMessage
			if json.Unmarshal(item, &entry) != nil {
				continue
			}
			at, _ := scalar(entry["time"])
			title, _ := scalar(entry["title"])
			s = w.value(at) + "  " + title
		}
		if s = strings.TrimSpace(oneLineKeep(s)); s != "" {
			all = append(all, shorten(s, 200))
		}
	}
	return all
}

// plain renders the notice as multi-line plain text.
func (n *notice) plain() string {
	var b strings.Builder
	b.WriteString(n.heading())
	for _, l := range n.lines {
		b.WriteString("\n" + n.fact(l))
	}
	if len(n.schedule) > 0 {
		b.WriteString("\n\n" + n.words.schedule)
		for _, s := range n.schedule {
			b.WriteString("\n" + s)
		}
	}
	if n.notes != "" {
		b.WriteString("\n\n" + n.words.notes + n.words.colon + n.notes)
	}
	return b.String()
}

// brief renders the notice within a limit of characters. It drops facts that do not fit instead of cutting them.
func (n *notice) brief(most int) string {
	text := shorten(n.heading(), most)
	for _, l := range n.lines {
		more := text + "\n" + n.fact(l)
		if utf8.RuneCountInString(more) > most {
			break
		}
		text = more
	}
	if len(n.lines) == 0 && n.notes != "" {
		text = shorten(text+"\n"+n.notes, most)
	}
	return strings.ReplaceAll(text, nbsp, " ") // a non-breaking space is outside GSM-7 and would double the cost of an SMS
}

// fact formats a line as "label: value".
func (n *notice) fact(l line) string { return l.label + n.words.colon + l.value }

// heading returns the title, followed by the couple if there is one.
func (n *notice) heading() string {
	if n.couple == "" {
		return n.title
	}
	return n.title + n.words.colon + n.couple
}

// humanize converts a field or type name to words: "guestCount" and "guest_count" become "Guest count".
func humanize(name string) string {
	var b strings.Builder
	for i, r := range shorten(oneLine(name), 64) {
		switch {
		case r == '_' || r == '.' || r == '-':
			b.WriteByte(' ')
		case unicode.IsUpper(r) && i > 0:
			b.WriteByte(' ')
			b.WriteRune(unicode.ToLower(r))
		case i == 0:
			b.WriteRune(unicode.ToUpper(r))
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// oneLineKeep is like oneLine, but it keeps runs of spaces.
func oneLineKeep(s string) string {
	return strings.Map(func(r rune) rune {
		if isControl(r) {
			return ' '
		}
		return r
	}, s)
}
