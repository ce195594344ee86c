package facts

import (
	"hash/fnv"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// Same reports whether two values of a fact mean the same, as one instant with two UTC offsets does. Fractions of a second
// do not count, because a wedding's local times and the messages leave them out.
func Same(name, a, b string) bool {
	if a == b || Declared(name).Type != fact.Time {
		return a == b
	}
	x, y := ParseMoment(a), ParseMoment(b)
	return x.Unix() == y.Unix() && x.AllDay == y.AllDay
}

// ParseMoment parses a stored time. It returns the zero Moment for "".
func ParseMoment(text string) event.Moment {
	if text == "" {
		return event.Moment{}
	}
	m, _ := event.ReadMoment(text) // Read has validated it
	return m
}

// CompactValue returns the form of a value that is stored for each recipient: the hash of a schedule, and any other value as it is.
func CompactValue(name, value string) string {
	if name == Schedule && value != "" {
		return Hash(value)
	}
	return value
}

// Hash returns a short hash of a text. The results are stored, so the function must never change. It is not cryptographic.
func Hash(s string) string {
	h := fnv.New64a()
	_, _ = h.Write([]byte(s)) // cannot fail
	return strconv.FormatUint(h.Sum64()>>16, 36)
}

// ValueID identifies a value without its text, which an erasure would otherwise have to find.
func ValueID(name, value string) string {
	switch {
	case value == "":
		return ""
	case Declared(name).Type == fact.Time:
		return strconv.FormatInt(ParseMoment(value).Unix(), 36)
	}
	return Hash(value)
}

// ParseCount parses a stored count. It returns nil for "".
func ParseCount(value string) *int {
	if n, err := strconv.Atoi(value); err == nil {
		return &n
	}
	return nil
}
