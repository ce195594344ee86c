package event

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Limits on channel names.
const (
	MaxChannelBytes    = 256 // size of a channel's name; if exceeded: channel_invalid
	MaxChannelSegments = 8   // segments of a channel's name; if exceeded: channel_invalid
	MaxSegmentBytes    = 64  // size of a segment; if exceeded: channel_invalid
)

// ChannelError describes an invalid channel name or pattern.
type ChannelError struct {
	Name   string // the invalid name, truncated to MaxChannelBytes
	Reason string
}

func (e *ChannelError) Error() string {
	return fmt.Sprintf("channel %q: %s", e.Name, e.Reason)
}

// CheckChannel returns a *ChannelError if name is not a valid channel name. A valid name has one to eight
// segments separated by ":" and is at most 256 bytes long. Each segment has 1 to 64 characters from
// A-Za-z0-9_-. Wildcards and captures are not allowed.
func CheckChannel(name string) error {
	return eachSegment(name, checkSegment)
}

// ValidSegment reports whether s is a valid segment of a channel name.
func ValidSegment(s string) bool { return checkSegment(s) == "" }

// checkSegment returns the reason why s is not a valid segment, or "" if it is valid.
func checkSegment(s string) string {
	switch {
	case s == "":
		return "a segment is empty"
	case len(s) > MaxSegmentBytes:
		return fmt.Sprintf("a segment has %d bytes; the maximum is %d", len(s), MaxSegmentBytes)
	}
	if bad := firstDisallowed(s, segmentByte); bad != "" {
		return fmt.Sprintf("%q is not allowed; a segment may contain only A-Z a-z 0-9 _ - and .", bad)
	}
	return ""
}

// firstDisallowed returns the first character of s that allowed rejects, or "" if there is none.
func firstDisallowed(s string, allowed func(byte) bool) string {
	for i := range len(s) {
		if !allowed(s[i]) {
			_, size := utf8.DecodeRuneInString(s[i:])
			return s[i : i+size]
		}
	}
	return ""
}

func segmentByte(c byte) bool {
	switch {
	case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z':
		return true
	case c >= '0' && c <= '9':
		return true
	}
	return c == '_' || c == '-' || c == '.'
}

// eachSegment checks the length of name, then calls check for each segment and stops at the first problem.
func eachSegment(name string, check func(string) string) error {
	fail := func(reason string) error {
		return &ChannelError{Name: name[:min(len(name), MaxChannelBytes)], Reason: reason}
	}
	if name == "" {
		return fail("the name is empty")
	}
	if len(name) > MaxChannelBytes {
		return fail(fmt.Sprintf("the name has %d bytes; the maximum is %d", len(name), MaxChannelBytes))
	}
	if n := strings.Count(name, ":") + 1; n > MaxChannelSegments {
		return fail(fmt.Sprintf("the name has %d segments; the maximum is %d", n, MaxChannelSegments))
	}
	for segment := range strings.SplitSeq(name, ":") {
		if reason := check(segment); reason != "" {
			return fail(reason)
		}
	}
	return nil
}
