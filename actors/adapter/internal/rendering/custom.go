package rendering

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/members"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// Size limits of a message about a product's own event type. They keep a mail below the size at which Gmail clips it.
const (
	maxCustomTitle = 150    // characters
	maxCustomLines = 200    // lines of a message about your own event; if exceeded: it is shortened
	maxCustomText  = 20_000 // characters of such a message's text, or of all its lines; if exceeded: it is shortened
	maxCustomDepth = 10     // of nested values; deeper ones are shown as JSON
)

// UseEventTypes makes the builder follow the product's declarations. Call it before building any message.
func (t *Builder) UseEventTypes(types custom.Types) { t.types = types }

// describeCustom adds an event of a product's own type: its declared message, or else its title and values. shown has the
// wedding's current facts.
func (t *Builder) describeCustom(n *Message, ev *event.Event, shown payload.Object) {
	var declared custom.Type
	if t.types != nil {
		declared = t.types(ev.Type)
	}
	n.Couple = cmp.Or(shortText(shown, payload.CoupleName), shortText(shown, payload.CoupleID))
	removed := ev.Current != nil && ev.Current.Occasion == event.Removal
	if removed { // a declared subject could reveal the payload
		declared.Message = nil
	}
	own, _ := declared.Message.Render(ev, n.Couple, n.Words.Code()) // the default replaces a part that has failed
	title := cmp.Or(plain.OneLine(own.Subject), plain.OneLine(declared.Title), humanize(ev.Type))
	title = n.Words.Shorten(title, maxCustomTitle)
	if n.Leads || n.retitled || n.Type != ev.Type { // the wedding's news has the heading
		n.Text = title
	} else {
		n.Title, n.ownSubject = title, own.Subject != ""
	}
	if removed {
		return
	}
	n.URL, n.worded = own.Link, own.Text != ""
	n.Text = plain.Join("\n", n.Text, n.Words.Shorten(multiline(own.Text), maxCustomText))
	if declared.StatesFacts {
		n.addSchedule(ev, shown)
	} else {
		n.addSchedule(ev, nil)
	}
	if !n.worded {
		n.addValues(ev.Payload, shown, declared.StatesFacts)
	}
}

// multiline replaces the control characters other than line feeds.
func multiline(text string) string {
	return strings.Join(collect.Map(strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n"), oneLineKeep), "\n")
}

// addValues adds the lines for a payload, in its order.
func (n *Message) addValues(object json.RawMessage, shown payload.Object, statesFacts bool) {
	var lines []Line
	for name, value := range members.Of(object) {
		if statesFacts && isFactField(name) { // the wedding may have a newer value, or the message may have a line for it already
			value = shown[name]
		}
		switch text, _ := payload.Scalar(value); {
		case text != "" && n.Couple != "" && slices.Contains([]string{payload.CoupleName, payload.CoupleID, "weddingId"}, name):
		case statesFacts && name == payload.Schedule && len(n.Schedule) > 0:
		case text != "" && name == payload.Notes:
			n.Notes = n.Words.Shorten(multiline(strings.TrimSpace(cmp.Or(shown.Scalar(name), text))), maxCustomText)
		default:
			lines = n.Words.appendLines(lines, n.Words.Label(name), value, 0)
		}
	}
	room := maxCustomText
	for i, l := range lines {
		if i == maxCustomLines || room < proseLength {
			n.Lines = append(n.Lines, n.Words.omitted(len(lines)-i))
			return
		}
		l.Value = n.Words.Shorten(l.Value, room)
		room -= utf8.RuneCountInString(l.Label + l.Value)
		n.Lines = append(n.Lines, l)
	}
}

func isFactField(name string) bool {
	return slices.ContainsFunc(fact.All(), func(f *fact.Declaration) bool { return f.Field == name || f.PreviousField() == name })
}

// appendLines appends a line for each member of an object, one for each item of a list that has objects or lists, or one for any
// other value that is not empty.
func (w *Words) appendLines(lines []Line, label string, value json.RawMessage, depth int) []Line {
	add := func(label string, value json.RawMessage) {
		if text := w.inline(value, depth); text != "" {
			lines = append(lines, Line{Label: label, Value: text, Quoted: true, custom: true, prose: utf8.RuneCountInString(text) > proseLength})
		}
	}
	switch items := itemsOf(value); {
	case isObject(value) && depth < maxCustomDepth:
		for name, member := range members.Of(value) {
			lines = w.appendLines(lines, plain.Join(" / ", label, w.Label(name)), member, depth+1)
		}
	case slices.ContainsFunc(items, isNested):
		for i, item := range items {
			add(label+" "+strconv.Itoa(i+1), item)
		}
	default:
		add(label, value)
	}
	return lines
}

// inline writes a value on one line, such as "Name: Ana; Allergies: nuts, gluten".
func (w *Words) inline(value json.RawMessage, depth int) string {
	if text, ok := payload.Scalar(value); ok {
		return w.Value(text)
	}
	if depth >= maxCustomDepth && isNested(value) {
		return plain.OneLine(string(value))
	}
	inner := func(value json.RawMessage, enclosed bool) string {
		text := w.inline(value, depth+1)
		if enclosed && text != "" {
			return "(" + text + ")"
		}
		return text
	}
	if !isObject(value) {
		return plain.Join(", ", collect.Map(itemsOf(value), func(item json.RawMessage) string { return inner(item, isNested(item)) })...)
	}
	var texts []string
	for name, member := range members.Of(value) {
		if text := inner(member, isObject(member)); text != "" {
			texts = append(texts, plain.Join(w.Colon, w.Label(name), text))
		}
	}
	return strings.Join(texts, "; ")
}

func isObject(value json.RawMessage) bool { return len(value) > 0 && value[0] == '{' }

func isNested(value json.RawMessage) bool {
	return isObject(value) || len(value) > 0 && value[0] == '['
}

// itemsOf returns the items of a list, or nil for any other value.
func itemsOf(value json.RawMessage) (items []json.RawMessage) {
	if json.Unmarshal(value, &items) != nil {
		return nil
	}
	return items
}

// customLine returns the line for a custom event in a digest.
func (n *Message) customLine(withCouple bool) Line {
	const room = maxMessageValue - maxCustomTitle - 10 // so that the label and the link fit in one of Slack's fields
	text := plain.Join("; ", plain.OneLine(n.Text), n.facts("; "), plain.OneLine(n.Notes))
	if withCouple {
		text = plain.Join("; ", n.Couple, text)
	}
	text = plain.Join(" ", n.Words.Shorten(text, room-len(n.URL)), n.URL)
	return Line{Label: n.Title, Value: cmp.Or(text, n.Title), Quoted: true, custom: true, prose: true}
}
