package event

import (
	"regexp"
	"slices"
	"strings"
)

// OwnerSegments returns the segments of a channel or a pattern that can hold the ID of its owner, whose kind is the first
// segment. If the second is "updates" or "dashboard", the ID is the third. Otherwise it is the second, or the one after that word,
// because couple:miller:updates:timeline and couple:v2:updates:miller look alike. In a name without those words, it is the second
// or the third. The result may be a part of segments.
func OwnerSegments(segments []string) []string {
	rest := segments[min(1, len(segments)):]
	switch at := slices.IndexFunc(rest, func(s string) bool { return s == "updates" || s == "dashboard" }); {
	case at < 0:
		return rest[:min(2, len(rest))]
	case at == len(rest)-1:
		return rest[:min(2, at)]
	case at == 0:
		return rest[1:2]
	default:
		return []string{rest[0], rest[at+1]}
	}
}

// coupleField matches the names of the fields that hold a couple's ID, and the first segment of a couple's channel.
var coupleField = regexp.MustCompile(`(?i)^(?:couple|wedding)s?[_-]?(?:ids?)?$`)

// CoupleSegments returns the [OwnerSegments] of a couple's or a wedding's channel, and nil for any other channel.
func CoupleSegments(channel string) []string {
	if kind, _, _ := strings.Cut(channel, ":"); !coupleField.MatchString(kind) {
		return nil
	}
	return OwnerSegments(strings.Split(channel, ":"))
}

// CoupleOf returns the ID in a channel such as couple:updates:miller. It returns "" if the channel does not belong to a
// couple, or has two [OwnerSegments].
func CoupleOf(channel string) string {
	if ids := CoupleSegments(channel); len(ids) == 1 {
		return ids[0]
	}
	return ""
}

// MayName reports whether a name is one of a channel's [CoupleSegments], and has their kind.
func MayName(channel string, n WeddingName) bool {
	return n.Kind == KindOfChannel(channel) && slices.Contains(CoupleSegments(channel), n.ID)
}

// SharedVar is the variable that marks a channel as shared. Such a channel names no wedding.
const SharedVar = "(shared)"

// coupleOn is like [CoupleOf], for a channel with the given variables.
func coupleOn(channel string, vars map[string]string) string {
	if vars[SharedVar] != "" {
		return ""
	}
	return CoupleOf(channel)
}

// KindOfChannel returns the kind of the ID in a channel that has [CoupleSegments].
func KindOfChannel(channel string) IDKind {
	if len(channel) >= len(WeddingID) && strings.EqualFold(channel[:len(WeddingID)], string(WeddingID)) {
		return WeddingID
	}
	return CoupleID
}
