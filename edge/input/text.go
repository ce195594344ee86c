package input

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
	"unicode/utf8"
)

var mark = []byte("\uFEFF") // byte-order mark

// errUTF16 is returned for UTF-16 text with an incomplete character.
var errUTF16 = &Error{Reason: "the file begins as UTF-16 but is not valid UTF-16; save it again as UTF-8", Encoding: true}

// Text returns a file's text in UTF-8, without a byte-order mark. It converts UTF-16, which some Windows
// programs write. Any other encoding is an error with a line number, because a legacy code page cannot be
// detected reliably.
func Text(raw []byte) ([]byte, error) {
	if order := orderOf(raw); order != nil {
		text, err := fromUTF16(raw, order)
		if err != nil {
			return nil, err
		}
		raw = text
	}
	raw = bytes.TrimPrefix(raw, mark)
	if at := firstInvalid(raw); at >= 0 {
		return nil, notUTF8(raw, at, around(raw, at)+" is", "save")
	}
	return raw, nil
}

// Body is like [Text], for request bodies. It accepts only UTF-8, and its errors do not quote the body.
func Body(raw []byte) ([]byte, error) {
	raw = bytes.TrimPrefix(raw, mark)
	if at := firstInvalid(raw); at >= 0 {
		return nil, notUTF8(raw, at, "this is", "send")
	}
	return raw, nil
}

func notUTF8(raw []byte, at int, what, do string) *Error {
	e := newError(lineAt(raw, at), "", "%s not UTF-8, but probably a legacy encoding such as Windows-1252; %s it again as UTF-8", what, do)
	e.Encoding = true
	return e
}

// firstInvalid returns the offset of the first byte that is not valid UTF-8, or -1.
func firstInvalid(raw []byte) int {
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

// orderOf returns the byte order if raw is UTF-16, or nil. Without a byte-order mark it checks the first
// character, which is ASCII in every supported format.
func orderOf(raw []byte) binary.ByteOrder {
	if len(raw) < 2 {
		return nil
	}
	switch {
	case raw[0] == 0xFF && raw[1] == 0xFE, raw[0] != 0 && raw[1] == 0:
		return binary.LittleEndian
	case raw[0] == 0xFE && raw[1] == 0xFF, raw[0] == 0 && raw[1] != 0:
		return binary.BigEndian
	}
	return nil
}

func fromUTF16(raw []byte, order binary.ByteOrder) ([]byte, error) {
	if len(raw)%2 != 0 {
		return nil, errUTF16
	}
	text := make([]byte, 0, len(raw))
	for i := 0; i < len(raw); i += 2 {
		r := rune(order.Uint16(raw[i:]))
		if utf16.IsSurrogate(r) {
			if i += 2; i == len(raw) {
				return nil, errUTF16
			}
			if r = utf16.DecodeRune(r, rune(order.Uint16(raw[i:]))); r == utf8.RuneError {
				return nil, errUTF16
			}
		}
		text = utf8.AppendRune(text, r)
	}
	return text, nil
}
