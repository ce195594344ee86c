package ingest

import (
	"bytes"
	"encoding/json/jsontext"
	"unicode/utf8"

	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/problem"
)

// str reads and sanitizes a key or a string. The result may alias the input.
func (s *scanner) str(key bool) ([]byte, *Reject) {
	quoted, err := s.decoder.ReadValue()
	if err != nil {
		return nil, s.malformed(err)
	}
	text, broken := []byte(quoted[1:len(quoted)-1]), false
	if rej := s.checkString(text, key); rej != nil {
		return nil, rej
	}
	if bytes.IndexByte(text, '\\') >= 0 {
		text, err = jsontext.AppendUnquote(nil, quoted)
		broken = err != nil // a lone surrogate cannot be encoded in UTF-8, and becomes U+FFFD
	}
	if s.cleans && (broken || suspicious(text, key)) {
		plain := clean(string(text), key)
		if key && plain == "" {
			return nil, reject(problem.PayloadKeyInvalid, "the key %.80q contains no plain text", text)
		}
		if broken || plain != string(text) {
			text, s.changed = []byte(plain), true
			quoted, _ = jsontext.AppendQuote(nil, plain) // it is valid UTF-8
		}
	}
	s.out = append(s.out, quoted...)
	return text, nil
}

// checkString checks the encoding and the length of the string that was read last, without its quotes.
func (s *scanner) checkString(raw []byte, key bool) *Reject {
	if !utf8.Valid(raw) {
		at := input.FirstInvalid(raw)
		return reject(problem.UTF8Invalid, "the byte %#02x is not valid UTF-8 (at byte %d)", raw[at], s.offset()-1-len(raw)+at)
	}
	if n := len(raw); n > s.limits.StringBytes || key && n > s.limits.KeyBytes {
		return s.tooLong(raw, key)
	}
	return nil
}

func (s *scanner) tooLong(raw []byte, key bool) *Reject {
	code, what, limit := problem.StringTooLong, "string", s.limits.StringBytes
	if key {
		code, what, limit = problem.KeyTooLong, "key", s.limits.KeyBytes
	}
	return reject(code, "a %s is %d bytes; the limit is %d; it begins with %.40q", what, len(raw), limit, raw)
}

// suspicious reports whether decoded text may need sanitizing.
func suspicious(text []byte, key bool) bool {
	return bytes.ContainsFunc(text, func(r rune) bool { return r == '<' || r == '&' || unseen(r, key) })
}
