// Package sift rules out JSON that cannot mention an address or an ID, without decoding it. Erasures depend on it, so a filter may
// pass too much, but never too little.
package sift

import (
	"bytes"
	"slices"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// A Term reports whether JSON text may contain a match. It need not understand the escapes that begin with \u.
type Term func(text []byte) bool

// Filter passes the JSON that has any of its terms.
type Filter []Term

// nesting is how often a text can be escaped: a string in a stored wedding can itself be JSON.
const nesting = 2

// Passes reports whether JSON, or JSON in one of its strings, may have one of the terms. text need not be valid.
func (f Filter) Passes(text []byte) bool {
	for depth := 0; ; depth++ {
		if slices.ContainsFunc(f, func(has Term) bool { return has(text) }) {
			return true
		}
		if depth == nesting || !bytes.Contains(text, []byte(`\u`)) {
			return false
		}
		text = unescape(text)
	}
}

// unescape decodes the escaped backslashes and the \u escapes. It keeps all others.
func unescape(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for {
		at := bytes.IndexByte(text, '\\')
		if at < 0 {
			return append(out, text...)
		}
		r, size := escaped(text[at:])
		out = utf8.AppendRune(append(out, text[:at]...), r)
		text = text[at+size:]
	}
}

// unitBytes is the length of an escape such as \u00e9.
const unitBytes = 6

// escaped returns the character for the escape at the start of text, and the number of bytes that it replaces.
func escaped(text []byte) (r rune, size int) {
	if bytes.HasPrefix(text, []byte(`\\`)) {
		return '\\', 2
	}
	first, ok := codeUnit(text)
	if !ok {
		return '\\', 1
	}
	second, _ := codeUnit(text[unitBytes:])
	if r = utf16.DecodeRune(first, second); r != utf8.RuneError {
		return r, 2 * unitBytes
	}
	return first, unitBytes
}

func codeUnit(text []byte) (rune, bool) {
	if len(text) < unitBytes || !bytes.HasPrefix(text, []byte(`\u`)) {
		return 0, false
	}
	unit, err := strconv.ParseUint(string(text[2:unitBytes]), 16, 16)
	return rune(unit), err == nil
}

// around returns a term for the occurrences of a part whose surroundings fit. An empty part is in every text.
func around(part string, fits func(before, after []byte) bool) Term {
	if part == "" {
		return Anything
	}
	sought := []byte(part)
	return func(text []byte) bool {
		for at := 0; ; at++ {
			skipped := bytes.Index(text[at:], sought)
			if skipped < 0 {
				return false
			}
			at += skipped
			if fits(text[:at], text[at+len(sought):]) {
				return true
			}
		}
	}
}

// Anything is the term that every text has.
func Anything([]byte) bool { return true }
