package ingest

import (
	"bytes"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/wedsync/wedsync/edge/problem"
)

// str reads and sanitizes a string. The result may alias the input. For a value, it is valid only until the
// next call.
func (s *scanner) str(key bool) ([]byte, *Reject) {
	from := s.pos
	s.pos++
	escaped, suspect, rej := s.span(key)
	if rej != nil {
		return nil, rej
	}
	raw := s.in[from+1 : s.pos-1]
	if n := len(raw); n > s.limits.StringBytes || key && n > s.limits.KeyBytes {
		return nil, s.tooLong(raw, key)
	}
	text, broken := raw, false
	if escaped {
		var err error // for a lone surrogate, which cannot be encoded in UTF-8 and becomes U+FFFD
		s.text, err = jsontext.AppendUnquote(s.text[:0], s.in[from:s.pos])
		if text, broken = s.text, err != nil; key {
			text = bytes.Clone(text) // a key must outlive the scratch buffer
		}
		suspect = suspect || suspicious(text, key)
	}
	if !suspect && !broken || !s.cleans {
		return text, nil
	}
	plain := clean(string(text), key)
	if broken || plain != string(text) {
		if key && plain == "" {
			return nil, reject(problem.PayloadKeyInvalid, "the key %.80q contains no plain text", text)
		}
		quoted, _ := jsontext.AppendQuote(nil, plain) // it is valid UTF-8
		s.replace(from, quoted)
	}
	return []byte(plain), nil
}

func (s *scanner) tooLong(raw []byte, key bool) *Reject {
	code, what, limit := problem.StringTooLong, "string", s.limits.StringBytes
	if key {
		code, what, limit = problem.KeyTooLong, "key", s.limits.KeyBytes
	}
	return reject(code, "a %s is %d bytes; the limit is %d; it begins with %.40q", what, len(raw), limit, raw)
}

// plainByte marks the bytes that need no special handling inside a string.
var plainByte = func() (t [utf8.RuneSelf]bool) {
	for c := ' '; c < 0x7f; c++ {
		t[c] = !strings.ContainsRune(`"\<&`, c)
	}
	return t
}()

// span advances past a string's closing quote. It reports whether the string has escapes, and whether it has
// unescaped characters that may need sanitizing.
func (s *scanner) span(key bool) (escaped, suspect bool, rej *Reject) {
	for s.pos < len(s.in) {
		c := s.in[s.pos]
		switch {
		case c < utf8.RuneSelf && plainByte[c]:
			s.pos++
		case c == '"':
			s.pos++
			return escaped, suspect, nil
		case c == '\\':
			escaped = true
			n := escapeLen(s.in[s.pos:])
			if n == 0 {
				return false, false, s.malformed("a string has an invalid escape sequence")
			}
			s.pos += n
		case c < ' ':
			return false, false, s.malformed("a string has an unescaped control character")
		case c < utf8.RuneSelf:
			suspect = true
			s.pos++
		default:
			r, n := utf8.DecodeRune(s.in[s.pos:])
			if n == 1 {
				return false, false, reject(problem.UTF8Invalid, "the byte %#02x is not valid UTF-8 (at byte %d)", c, s.pos)
			}
			suspect = suspect || unseen(r, key)
			s.pos += n
		}
	}
	return false, false, s.malformed("unexpected end of input inside a string")
}

// suspicious reports whether decoded text may need sanitizing, as span does for raw text.
func suspicious(text []byte, key bool) bool {
	for _, r := range string(text) {
		if r == '<' || r == '&' || unseen(r, key) {
			return true
		}
	}
	return false
}

// escapeLen returns the length of the escape sequence at the start of b, or 0 if it is invalid.
func escapeLen(b []byte) int {
	if len(b) < 2 {
		return 0
	}
	switch b[1] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return 2
	case 'u':
		var code [2]byte
		if n, _ := hex.Decode(code[:], b[2:min(len(b), 6)]); n == len(code) {
			return 6
		}
	}
	return 0
}
