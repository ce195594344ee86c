package notice

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
)

// sheet returns the schedule of a message that tells a person's own items.
func (w *Words) sheet(ev *event.Event) (all []string) {
	l := w.localTo(ev.Current.TimeZone, cmp.Or(ev.Current.At, ev.AcceptedAt))
	start := l.read(ev.Current.Start)
	for _, line := range ev.Current.Sheet.Lines[:min(len(ev.Current.Sheet.Lines), maxNoticeSchedule)] {
		when, text := l.when(line.Start, start), plain.Join(", ", line.Title, line.Place)
		if end := l.read(line.End); !end.IsZero() {
			when += "–" + l.clock(end)
		}
		switch line.Change {
		case event.LineMoved:
			text = l.Instead(text, l.when(line.Was, l.read(line.Start)))
		case event.LineAdded:
			text = l.Say("%s (new)", text)
		case event.LineEdited:
			text = l.Say("%s (changed)", text)
		case event.LineRemoved:
			text = l.Say("%s (removed)", text)
		}
		all = append(all, strings.TrimSpace(when+"  "+plain.OneLine(plain.Join(" – ", text, line.Note))))
	}
	return all
}

// when formats an item's start, which may be any text. It leaves out the day if that is other's.
func (l localTime) when(text string, other event.Moment) string {
	if m := l.read(text); !m.IsZero() {
		return l.beside(m, other)
	}
	return plain.OneLine(text)
}

// sheetNews returns the changed lines, with the recipient's own first. If nothing is known to have changed, it returns her first
// own line, because that is what she needs most.
func (s *news) sheetNews() (lines []event.SheetLine) {
	if s.Sheet == nil || !s.Sheet.Listed {
		return nil
	}
	for _, own := range []bool{true, false} {
		for _, line := range s.Sheet.Lines {
			if line.Change != "" && line.Own == own {
				lines = append(lines, line)
			}
		}
	}
	if at := slices.IndexFunc(s.Sheet.Lines, func(l event.SheetLine) bool { return l.Own && l.Start != "" }); at >= 0 && len(lines) == 0 {
		return s.Sheet.Lines[at : at+1]
	}
	return lines
}

// linePhrase describes one line, such as "your set-up is now 09:00 (was 11:00)".
func (t *story) linePhrase(line event.SheetLine) string {
	title, m := plain.Shorten(plain.OneLine(line.Title), headlineValue), t.read(line.Start)
	if line.Own {
		title = t.Say("your %s", t.inSentence(title))
	} else {
		title = t.inSentence(title)
	}
	when := t.when(line.Start, t.about)
	switch plural := strings.HasSuffix(title, "s") && !strings.HasSuffix(title, "ss"); {
	case line.Change == event.LineRemoved:
		return t.Say("no more %s", title)
	case line.Change == event.LineEdited || when == "":
		return t.Say("new details for %s", title)
	case line.Change != event.LineMoved:
		return t.Say("%s at %s", title, when)
	case plural:
		return t.Instead(t.Say("%s are now %s", title, when), t.when(line.Was, m))
	}
	return t.Instead(t.Say("%s is now %s", title, when), t.when(line.Was, m))
}

// inSentence writes an English title in lower case, unless it seems to begin with a name or an abbreviation.
func (t *story) inSentence(title string) string {
	first, size := utf8.DecodeRuneInString(title)
	word, _, _ := strings.Cut(title, " ")
	if t.Code() != "en" || size == 0 || strings.ContainsAny(word, "'’") || strings.ContainsFunc(title[size:], unicode.IsUpper) {
		return title
	}
	return string(unicode.ToLower(first)) + title[size:]
}
