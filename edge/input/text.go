package input

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var mark = []byte("\uFEFF") // byte-order mark

// Text returns a file's text in UTF-8, without a byte-order mark. It converts UTF-16 with such a mark, which some Windows
// programs write. Any other encoding is an error with a line number, because a legacy code page cannot be detected reliably.
func Text(raw []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw)
	if err != nil {
		return nil, err
	}
	if at := FirstInvalid(text); at >= 0 {
		return nil, notUTF8(text, at, around(text, at)+" is", "save")
	}
	at := bytes.IndexByte(text, 0) // UTF-16 without its mark is valid UTF-8
	if !utf8.Valid(raw) {
		at = bytes.IndexAny(text, "\x00\ufffd") // the conversion replaces incomplete characters
	}
	if at >= 0 {
		return nil, newError(lineAt(text, at), "", "the text has a null character or damaged UTF-16; save it again as UTF-8")
	}
	return text, nil
}

// Body is like [Text], for request bodies. It accepts only UTF-8, and its errors do not quote the body.
func Body(raw []byte) ([]byte, error) {
	raw = bytes.TrimPrefix(raw, mark)
	if at := FirstInvalid(raw); at >= 0 {
		return nil, notUTF8(raw, at, "this is", "send")
	}
	return raw, nil
}

func notUTF8(raw []byte, at int, what, do string) *Error {
	return newError(lineAt(raw, at), "", "%s not UTF-8, but probably a legacy encoding such as Windows-1252; %s it again as UTF-8", what, do)
}

// FirstInvalid returns the offset of the first byte that is not valid UTF-8, or -1.
func FirstInvalid(raw []byte) int {
	if utf8.Valid(raw) {
		return -1
	}
	for at := 0; ; {
		r, size := utf8.DecodeRune(raw[at:])
		if r == utf8.RuneError && size <= 1 {
			return at
		}
		at += size
	}
}

// around returns the quoted word that contains the invalid byte.
func around(raw []byte, at int) string {
	part := func(c byte) bool { return c > ' ' && c != '"' }
	from, to := at, at+1
	for from > 0 && part(raw[from-1]) && at-from < 20 {
		from--
	}
	for to < len(raw) && part(raw[to]) && to-at < 20 {
		to++
	}
	return `"` + string(bytes.ToValidUTF8(raw[from:to], []byte("?"))) + `"`
}
