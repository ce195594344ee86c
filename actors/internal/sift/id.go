package sift

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	digits  = "0123456789"
	letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	// padding has the characters of quotes and white space, which may be escaped.
	padding = " \t\r\n" + quoting + "trn"

	// labelReach is how far before an ID its label is sought. An ID in a longer text always passes.
	labelReach = 512
)

// Text returns a term for any occurrence of a text.
func Text(text string) Term {
	return around(verbatim(text), func(_, _ []byte) bool { return true })
}

// verbatim returns the longest part of a text that has no short escape, such as \n, and does not stand for invalid UTF-8.
func verbatim(text string) (longest string) {
	varies := func(r rune) bool { return r < ' ' || r == utf8.RuneError || strings.ContainsRune(`"\/`, r) }
	for part := range strings.FieldsFuncSeq(text, varies) {
		if len(part) > len(longest) {
			longest = part
		}
	}
	return longest
}

// Field returns a term for a string field of compact JSON that is not nested in a string. An empty name means any field.
func Field(name, value string) Term {
	if verbatim(value) != value {
		return Text(value)
	}
	label := []byte(name + `":"`)
	return around(value+`"`, func(before, _ []byte) bool { return bytes.HasSuffix(before, label) })
}

// WeddingID returns a term for a wedding's or a couple's ID. As in event.DataSubject, it needs a label.
func WeddingID(id string) Term {
	if strings.Trim(id, digits+letters+"_-.") != "" {
		return Text(id)
	}
	return around(id, func(before, after []byte) bool {
		if endsWithAny(before, digits+"_-") || startsWithAny(after, digits+letters+"_-") { // a preceding letter may end an escape
			return false
		}
		return mayBeLabeled(before, after)
	})
}

// mayBeLabeled reports whether a value may be an ID, judging by the field or the list's element that it is in.
func mayBeLabeled(before, after []byte) bool {
	before = before[max(0, len(before)-labelReach):]
	start := bytes.LastIndexAny(before, ",{[")
	if start < 0 {
		return true
	}
	lead := strings.ToLower(string(before[start:]))
	isLabel := func(label string) bool { return strings.Contains(lead, label) }
	if slices.ContainsFunc([]string{"couple", "wedding", "alias", "misled", `"id`}, isLabel) {
		return true
	}
	// A list's name is further away, so each whole element passes.
	begins := strings.Trim(lead[1:], padding) == ""
	continues := startsWithAny(bytes.TrimLeft(after, quoting), ":") // a time, or a field's name
	return begins && !continues
}

func startsWithAny(text []byte, chars string) bool {
	return len(text) > 0 && strings.IndexByte(chars, text[0]) >= 0
}

func endsWithAny(text []byte, chars string) bool {
	return len(text) > 0 && startsWithAny(text[len(text)-1:], chars)
}
