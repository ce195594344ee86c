package timeofday

import (
	"slices"
	"strings"
)

// These lists are read-only. An entry comes before any shorter one with which it begins.
var (
	prepositions   = []string{"at ", "from ", "um ", "ab ", "von ", "à ", "de ", "dès ", "a las ", "las ", "alle ore ", "alle ", "ore ", "h ", "om ", "vanaf "}
	approximations = []string{"~", "approx. ", "approx ", "around ", "ca. ", "ca ", "vers "}
	rangeMarks     = []string{"-", "–", "—", " to ", " until ", " till ", " bis ", " à ", " a "}
	openEnds       = []string{"late", "end", "close", "onwards", "ende", "open end", "open-end", "openend"}
)

// TrimPreposition returns a text without a leading word that introduces a time, such as "at" or "ore".
func TrimPreposition(text string) string { return trimAny(text, prepositions) }

func trimAny(text string, prefixes []string) string {
	if _, digits := leadingNumber(text); digits > 0 {
		return text
	}
	for _, prefix := range prefixes {
		if len(text) > len(prefix) && strings.EqualFold(text[:len(prefix)], prefix) {
			return strings.TrimSpace(text[len(prefix):])
		}
	}
	return text
}

// ParseRange reads a text that is known to say when something happens, such as "at 4pm", "1530" or "3:30-4:15pm". end is nil if
// there is none. If only one of the times has am or pm, the range is shorter than twelve hours.
func ParseRange(text string) (start Time, end *Time, ok bool) {
	from, to, isRange := splitRange(trimAny(TrimPreposition(strings.ToLower(text)), approximations))
	start, ok = parseBound(from)
	if !ok || !isRange || isOpenEnd(to) {
		return start, nil, ok
	}
	last, ok := parseBound(to)
	if !ok {
		return Time{}, nil, false
	}
	start, last = shareHalf(start, last)
	return start, &last, true
}

// shareHalf returns the bounds of a range. If only one has am or pm, it settles the other.
func shareHalf(start, end Time) (_, _ Time) {
	length := (end.Since - start.Since + fullDay) % halfDay
	switch {
	case start.Unmarked && end.hours12:
		start = Time{Since: (end.Since - length + fullDay) % fullDay, hours12: true}
	case end.Unmarked && start.hours12:
		end = Time{Since: (start.Since + length) % fullDay, hours12: true}
	}
	return start, end
}

// splitRange splits a text at its first range mark.
func splitRange(text string) (from, to string, found bool) {
	from = text
	for _, mark := range rangeMarks {
		if at := strings.Index(from, mark); at >= 0 {
			from, to = text[:at], text[at+len(mark):]
			found = true
		}
	}
	return strings.TrimSpace(from), strings.TrimSpace(to), found
}

// parseBound reads the start or the end of a range, which may be four digits.
func parseBound(text string) (Time, bool) {
	if len(text) == 4 && isNumber(text) {
		text = text[:2] + "h" + text[2:]
	}
	return Parse(text)
}

func isOpenEnd(text string) bool {
	return slices.Contains(openEnds, strings.ToLower(strings.TrimRight(text, ".!")))
}
