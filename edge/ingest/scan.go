package ingest

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/bound"
	"github.com/wedsync/wedsync/edge/problem"
)

// scanner processes one payload in a single pass. It checks that the payload is well-formed JSON within the limits,
// sanitizes keys and strings, and removes white space. Numbers are kept exactly as written.
type scanner struct {
	limits Limits
	cleans bool // if false, the scanner only validates
	lists  bool // the input may be an array
	keeps  bool // the scanner collects originals

	in, out []byte
	decoder *jsontext.Decoder

	keys, elements int
	hasSchedule    bool

	changed   bool // sanitizing has changed the current top-level field
	originals event.Originals

	wedding, couple string // the top-level weddingId and coupleId, sanitized
	statesWedding   bool   // one of those keys is present, in any letter case and with any value
}

// run returns the payload to store.
func (s *scanner) run(in []byte) ([]byte, *Reject) {
	s.in = in
	s.out = make([]byte, 0, len(in))
	// The scanner compares the keys after it has sanitized them, and accepts escaped lone surrogates.
	s.decoder = jsontext.NewDecoder(bytes.NewBuffer(in), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	kind := s.decoder.PeekKind()
	if _, rej := s.value(); rej != nil {
		return nil, rej
	}
	if kind != '{' && (kind != '[' || !s.lists) {
		return nil, reject(problem.PayloadNotObject, "the value is %s; it must be a JSON object", describe(kind))
	}
	if rest := bytes.TrimLeft(in[s.offset():], " \t\r\n"); len(rest) > 0 {
		return nil, reject(problem.JSONMalformed, "unexpected data after the end of the object (at byte %d)", len(in)-len(rest))
	}
	return s.out, nil
}

func describe(kind jsontext.Kind) string {
	switch kind {
	case '[':
		return "an array"
	case '"':
		return "a string"
	case 't', 'f':
		return "a boolean"
	case 'n':
		return "null"
	default:
		return "a number"
	}
}

// offset returns the position after the last token.
func (s *scanner) offset() int { return int(s.decoder.InputOffset()) }

// malformed converts an error of the decoder.
func (s *scanner) malformed(err error) *Reject {
	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok || errors.Is(err, io.ErrUnexpectedEOF) {
		return reject(problem.JSONMalformed, "unexpected end of input (at byte %d)", len(s.in))
	}
	return reject(problem.JSONMalformed, "%v (at byte %d)", syntax.Err, syntax.ByteOffset)
}

// value reads any value. It returns the text of a string or number, for use as a top-level id, and nil for other values.
func (s *scanner) value() ([]byte, *Reject) {
	kind := s.decoder.PeekKind()
	switch kind {
	case '{':
		return nil, s.object()
	case '[':
		return nil, s.members(']', s.element)
	case '"':
		return s.str(false)
	default:
		return s.literal(kind)
	}
}

// literal reads a number, a boolean or null. It returns the text of a number.
func (s *scanner) literal(kind jsontext.Kind) ([]byte, *Reject) {
	raw, err := s.decoder.ReadValue()
	if err != nil {
		return nil, s.malformed(err)
	}
	s.out = append(s.out, raw...)
	if kind != '0' {
		return nil, nil
	}
	if err := bound.Number(raw); err != nil {
		return nil, reject(problem.NumberTooLong, "%v", err)
	}
	return raw, nil
}

// members reads an object or an array, from its opening bracket to the closing one, which is end.
func (s *scanner) members(end jsontext.Kind, member func() *Reject) *Reject {
	if s.decoder.StackDepth() >= s.limits.Depth {
		return reject(problem.PayloadTooDeep, "the JSON is nested more than %d levels deep (at byte %d)", s.limits.Depth, s.offset())
	}
	if rej := s.bracket(); rej != nil {
		return rej
	}
	for first := true; s.decoder.PeekKind() != end; first = false {
		if !first {
			s.out = append(s.out, ',')
		}
		in, out := s.offset(), len(s.out)
		if rej := member(); rej != nil {
			return rej
		}
		if s.changed && s.keeps && s.decoder.StackDepth() == 1 {
			s.originals.Add(s.out[out:], bytes.TrimLeft(s.in[in:s.offset()], ", \t\r\n"))
			s.changed = false
		}
	}
	return s.bracket()
}

func (s *scanner) bracket() *Reject {
	token, err := s.decoder.ReadToken()
	if err != nil {
		return s.malformed(err)
	}
	s.out = append(s.out, byte(token.Kind()))
	return nil
}

func (s *scanner) object() *Reject {
	seen := map[string]bool{}
	return s.members('}', func() *Reject {
		key, rej := s.key()
		if rej != nil {
			return rej
		}
		if seen[string(key)] {
			return reject(problem.DuplicateKey, "the key %.80q appears twice in one object (at byte %d)", key, s.offset())
		}
		seen[string(key)] = true
		if string(key) == "schedule" && s.decoder.PeekKind() == '[' && !s.hasSchedule {
			return s.schedule()
		}
		v, rej := s.value()
		if rej == nil && s.cleans && s.decoder.StackDepth() == 1 {
			return s.note(key, v)
		}
		return rej
	})
}

// maxScheduleKeys limits the keys in a "schedule" list that do not count toward the payload's limit; if exceeded: further keys count.
const maxScheduleKeys = 2500

// schedule reads the first list with that name.
func (s *scanner) schedule() *Reject {
	before := s.keys
	s.keys, s.hasSchedule = s.keys-maxScheduleKeys, true
	_, rej := s.value()
	s.keys = max(s.keys, before)
	return rej
}

func (s *scanner) key() ([]byte, *Reject) {
	key, rej := s.str(true)
	if rej != nil {
		return nil, rej
	}
	if s.keys++; s.keys > s.limits.Keys {
		return nil, reject(problem.PayloadTooWide, "the JSON has more than %d keys", s.limits.Keys)
	}
	s.out = append(s.out, ':')
	return key, nil
}

// note records a payload's top-level wedding ids, and rejects those that are too long. The check ignores the
// key's case, as encoding/json does when the payload is read later.
func (s *scanner) note(key, v []byte) *Reject {
	if !bytes.EqualFold(key, []byte("weddingId")) && !bytes.EqualFold(key, []byte("coupleId")) {
		return nil
	}
	if s.statesWedding = true; len(v) > event.MaxIDBytes {
		return reject(problem.ContextInvalid, "the payload's %s %.40q… has %d bytes; use an id of at most %d bytes", key, v, len(v), event.MaxIDBytes)
	}
	switch string(key) {
	case "weddingId":
		s.wedding = string(v)
	case "coupleId":
		s.couple = string(v)
	}
	return nil
}

func (s *scanner) element() *Reject {
	if s.elements++; s.elements > s.limits.Elements {
		return reject(problem.TooManyElements, "the JSON has more than %d array elements", s.limits.Elements)
	}
	_, rej := s.value()
	return rej
}
