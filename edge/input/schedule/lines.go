package schedule

import (
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

var (
	bullet    = regexp.MustCompile(`^[> ]*(?:[-–—•·*▪◦]+|\d{1,3}[.)] )?\s*`)
	bracketed = regexp.MustCompile(`\s*[(\[]([^()\[\]]*)[)\]]`)
	label     = regexp.MustCompile(`^.*(?::| [-–—|]) `)
	unspaced  = regexp.MustCompile(`(?i)^(\d\d?[:.]\d\d|[\d:.]+ ?[ap]\.?m\.?)[-–—](\pL+)`)
	dash      = regexp.MustCompile(` [-–—|] `)
	and       = regexp.MustCompile(`(?i)\s*[/&+]\s*| (?:and|und|et|y|e) `)
)

const (
	spanWords = 7 // the most words in a span, as in "3:30 p. m. to 4:15 p. m."
	dayWithin = 6 // the words of a line among which its day is sought
)

// readLine reads a line such as "3:30pm Ceremony (45 min) - Officiant @ Chapel". The time may also come last.
func (r *reader) readLine(line int, text string) entry {
	e := entry{Line: line}
	text, e.Duration = cutDuration(bullet.ReplaceAllString(text, ""))
	if _, _, isRange := timeofday.ParseRange(unspaced.FindString(text)); !isRange { // "5:00-Tea", but not "9pm-midnight"
		text = unspaced.ReplaceAllString(text, "$1 - $2")
	}
	text = e.cutSpan(r.cutDay(&e, strings.Fields(text)))
	text, e.Place, _ = strings.Cut(text, " @ ")
	text = bracketed.ReplaceAllStringFunc(text, func(group string) string {
		if names := bracketed.FindStringSubmatch(group)[1]; r.namesSomebody(names) {
			r.addWho(&e.Item, names)
			return ""
		}
		return group
	})
	var title []string
	for i, part := range dash.Split(text, -1) {
		if minutes, ok := timeofday.ParseLength(part); i > 0 && ok && !isNumber(part) {
			e.Duration = minutes
		} else if i > 0 && r.namesSomebody(part) {
			r.addWho(&e.Item, part)
		} else {
			title = append(title, part)
		}
	}
	e.Title = strings.TrimSpace(strings.Join(title, " – "))
	return e
}

// cutDay gives an entry the day that its line names. It returns the other words, or all if the day may be a part of the title, as
// in "Sunday brunch at 11am".
func (r *reader) cutDay(e *entry, words []string) []string {
	for i, word := range words[:min(len(words), dayWithin)] {
		day, ok := r.readDay(word)
		if !ok || i > 0 && len(word) <= 4 { // "sun" and "sat" are words too
			continue
		}
		e.day, e.dated = day, true
		for n := min(len(words), i+4); n > i; n-- { // a date may follow
			text := strings.Join(words[i:n], " ")
			dated, named := r.readDay(text)
			onlyDay := n == i+1 || strings.ContainsAny(text, "0123456789")
			if named && onlyDay && n < len(words) && (&entry{}).takeSpan(words[n:n+1]) {
				e.day = dated
				return slices.Delete(words, i, n)
			}
		}
		break
	}
	return words
}

// around has the punctuation between a time and a title.
const around = " -–—:|,;"

// takeSpan sets the entry's span, and reports whether some words are one. A mere number is not.
func (e *entry) takeSpan(words []string) bool {
	if text := strings.Trim(strings.Join(words, " "), around); !isNumber(text) {
		e.span.Start, e.span.End, e.Timed = timeofday.ParseRange(text)
	}
	return e.Timed
}

// cutSpan sets the entry's span from the first or the last words of a line, and returns the others.
func (e *entry) cutSpan(words []string) string {
	if start, end, title, ok := timeofday.Cut(strings.Join(words, " ")); ok {
		e.span, e.Timed = timeofday.Span{Start: start, End: end}, true
		return title
	}
	for n := max(len(words)-spanWords, 1); n < len(words); n++ {
		if e.takeSpan(words[n:]) {
			return strings.Trim(strings.Join(words[:n], " "), around)
		}
	}
	return strings.Join(words, " ")
}

// cutDuration returns a text without a duration in brackets, and its minutes.
func cutDuration(text string) (rest string, minutes int) {
	rest = bracketed.ReplaceAllStringFunc(text, func(group string) string {
		inner := bracketed.FindStringSubmatch(group)[1]
		n, ok := timeofday.ParseLength(inner)
		if !ok || isNumber(inner) || minutes > 0 {
			return group
		}
		minutes = n
		return ""
	})
	return rest, minutes
}

// These lists have words as [table.Plain] returns them.
const (
	everybody = "everybody everyone all allvendors allsuppliers alle tous toutlemonde todos tutti"
	// usualRoles are recognized although the wedding has no such supplier yet.
	usualRoles = "photographer photographers photo videographer video florist caterer catering dj band officiant celebrant registrar venue " +
		"driver baker hairmakeup stylist planner coordinator bride groom couple guests family bridesmaids groomsmen " +
		"fotograf fotografin floristin standesamt brautpaar gaste photographe fleuriste traiteur maries fotografo florista fiorista"
)

// listed reports whether a list of words with spaces between them has a word.
func listed(list, word string) bool { return strings.Contains(" "+list+" ", " "+table.Plain(word)+" ") }

func (r *reader) recognizes(name string) bool {
	return listed(everybody, name) || listed(usualRoles, name) || r.Knows != nil && r.Knows(name)
}

// names splits a list of names and roles. It keeps one such as "Bloom & Wild" whole.
func (r *reader) names(text string) (all []string) {
	if r.recognizes(text) {
		return []string{text}
	}
	for name := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == ',' || c == ';' }) {
		name = strings.TrimSpace(name)
		if parts := and.Split(name, -1); !r.recognizes(name) && slices.ContainsFunc(parts, r.recognizes) {
			all = append(all, parts...)
		} else {
			all = append(all, name)
		}
	}
	return slices.DeleteFunc(all, func(name string) bool { return table.Plain(name) == "" })
}

func (r *reader) namesSomebody(text string) bool {
	return slices.ContainsFunc(r.names(text), r.recognizes)
}

func (r *reader) addWho(item *Item, text string) {
	for _, name := range r.names(text) {
		if listed(everybody, name) {
			item.Everybody = true
		} else {
			item.Who = append(item.Who, name)
		}
	}
}
