package event

import (
	"fmt"
	"slices"
	"strings"
)

// Pattern matches channel names. "*" matches any one segment, and a final "**" matches one or more segments.
// "{name}" matches one segment and captures it under that name. Any other segment matches itself. The zero
// Pattern matches nothing.
type Pattern struct {
	text     string
	segments []segment
}

type segment struct {
	kind segmentKind
	text string // the literal, or the name of the capture
}

type segmentKind uint8

const (
	literal segmentKind = iota
	anyOne
	capture
	anyRest
)

// ParsePattern parses a pattern. It returns a *ChannelError if the pattern is invalid.
func ParsePattern(text string) (Pattern, error) {
	p := Pattern{text: text}
	seen := map[string]bool{}
	rest := false
	err := eachSegment(text, func(s string) string {
		switch {
		case rest:
			return `"**" is allowed only at the end of a pattern`
		case s == "*":
			p.segments = append(p.segments, segment{kind: anyOne})
		case s == "**":
			rest = true
			p.segments = append(p.segments, segment{kind: anyRest})
		case strings.HasPrefix(s, "{") && strings.HasSuffix(s, "}"):
			name := s[1 : len(s)-1]
			if !validName(name) {
				return fmt.Sprintf("%q is not a valid capture; use {name}, where the name contains only letters, digits and _", s)
			}
			if seen[name] {
				return fmt.Sprintf("{%s} is captured twice", name)
			}
			seen[name] = true
			p.segments = append(p.segments, segment{kind: capture, text: name})
		default:
			if reason := checkSegment(s); reason != "" {
				return reason + `; a pattern may also use *, ** and {name} as whole segments`
			}
			p.segments = append(p.segments, segment{kind: literal, text: s})
		}
		return ""
	})
	if err != nil {
		return Pattern{}, err
	}
	return p, nil
}

func validName(s string) bool { return ValidSegment(s) && !strings.ContainsAny(s, "-.") }

// String returns the pattern as it was parsed.
func (p Pattern) String() string { return p.text }

// IsChannel reports whether the pattern is a plain channel name, without wildcards or captures.
func (p Pattern) IsChannel() bool {
	return len(p.segments) > 0 && !slices.ContainsFunc(p.segments, func(s segment) bool { return s.kind != literal })
}

// Match reports whether channel matches the pattern, and returns the captured variables or nil. The channel must
// be valid according to CheckChannel. For other strings the result is unspecified.
func (p Pattern) Match(channel string) (vars map[string]string, ok bool) {
	if len(p.segments) == 0 {
		return nil, false
	}
	rest := channel
	for i, s := range p.segments {
		if s.kind == anyRest {
			return vars, true
		}
		head, tail, more := strings.Cut(rest, ":")
		if more == (i == len(p.segments)-1) {
			return nil, false
		}
		switch s.kind {
		case literal:
			if head != s.text {
				return nil, false
			}
		case capture:
			if vars == nil {
				vars = make(map[string]string, 2)
			}
			vars[s.text] = head
		}
		rest = tail
	}
	return vars, true
}

// Covers reports whether p matches every channel that other matches. It returns false if other is the zero
// Pattern.
func (p Pattern) Covers(other Pattern) bool {
	for i, s := range p.segments {
		if i >= len(other.segments) {
			return false
		}
		o := other.segments[i]
		switch {
		case s.kind == anyRest:
			return true
		case o.kind == anyRest, s.kind == literal && o != s:
			return false
		}
	}
	return len(p.segments) > 0 && len(p.segments) == len(other.segments)
}

// Template is a channel name with {name} placeholders, such as "couple:updates:{coupleId}".
type Template struct{ pattern Pattern }

// ParseTemplate parses a template. It returns a *ChannelError if the template is invalid, contains a wildcard or
// names a system channel.
func ParseTemplate(text string) (Template, error) {
	p, err := ParsePattern(text)
	if err != nil {
		return Template{}, err
	}
	if strings.Contains(text, "*") {
		return Template{}, &ChannelError{Name: text, Reason: "a template may contain {name}, but not * or **"}
	}
	if err := CheckNotSystem(text); err != nil {
		return Template{}, err
	}
	return Template{p}, nil
}

// Fill replaces the placeholders with values from lookup. It returns a *ChannelError if a value is missing or is
// not a valid segment, or if the resulting name is too long.
func (t Template) Fill(lookup func(name string) (string, bool)) (string, error) {
	var b strings.Builder
	for i, s := range t.pattern.segments {
		if i > 0 {
			b.WriteByte(':')
		}
		if s.kind == literal {
			b.WriteString(s.text)
			continue
		}
		v, ok := lookup(s.text)
		if !ok {
			return "", &ChannelError{Name: t.pattern.text, Reason: fmt.Sprintf("there is no value for {%s}", s.text)}
		}
		if reason := checkSegment(v); reason != "" {
			return "", &ChannelError{Name: t.pattern.text, Reason: fmt.Sprintf("the value of {%s} is invalid: %s", s.text, reason)}
		}
		b.WriteString(v)
	}
	name := b.String()
	if err := CheckChannel(name); err != nil {
		return "", err
	}
	return name, nil
}
