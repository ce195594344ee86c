// Package plain shortens, cleans and joins plain text.
package plain

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Clip truncates s to at most n bytes, at a rune boundary.
func Clip(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// Shorten truncates s to at most n characters. A truncated string ends with "…".
func Shorten(s string, n int) string {
	if n < 1 || len(s) <= n || utf8.RuneCountInString(s) <= n {
		return s
	}
	return strings.TrimRightFunc(fmt.Sprintf("%.*s", n-1, s), unicode.IsSpace) + "…"
}

// OneLine replaces every run of white space and control characters by one space, and trims.
func OneLine(s string) string {
	var line strings.Builder
	line.Grow(len(s))
	for word := range strings.FieldsFuncSeq(s, separatesWords) {
		if line.Len() > 0 {
			line.WriteByte(' ')
		}
		line.WriteString(word)
	}
	return line.String()
}

func separatesWords(r rune) bool {
	if r < unicode.MaxASCII { // the usual case
		return r <= ' '
	}
	return unicode.IsSpace(r) || IsControl(r)
}

// IsControl reports whether r is a control character or stands for invalid UTF-8.
func IsControl(r rune) bool { return unicode.IsControl(r) || r == utf8.RuneError }

// Join joins the texts that are not empty.
func Join(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(texts), func(s string) bool { return s == "" }), separator)
}

// Sentence ends a text with a full stop, unless it is empty or already has an end.
func Sentence(s string) string {
	if last, _ := utf8.DecodeLastRuneInString(s); s == "" || strings.ContainsRune(".!?…", last) {
		return s
	}
	return s + "."
}

// JoinGiven is like Join, but trims each text first.
func JoinGiven(separator string, texts ...string) string {
	return Join(separator, collect.Map(texts, strings.TrimSpace)...)
}
