package webhook

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// reading is the result of decoding one object of a webhook.
type reading struct {
	event.Message
	unknown []string // see contract.Reception
	ignored string   // why it produces no event, if its type is unknown
}

// ignored returns the reading of an object whose type is unknown.
func ignored(kind, reason string) reading {
	return reading{Err: contract.ErrIgnored, unknown: []string{unknownName("type ", kind)}, ignored: reason}
}

var identifier = regexp.MustCompile(`^[A-Za-z_][\w./:-]{0,63}$`)

// unknownName returns a name for the integration's health, which must not show what may be a person's data.
func unknownName(prefix, name string) string {
	if !identifier.MatchString(name) {
		name = "(other)"
	}
	return prefix + name
}

// receptionOf combines the readings of a webhook's objects.
func receptionOf(all ...reading) (got contract.Reception) {
	for _, r := range all {
		got.Messages, got.Unknown = append(got.Messages, r.Message), append(got.Unknown, r.unknown...)
		got.Ignored = cmp.Or(got.Ignored, r.ignored)
	}
	if slices.ContainsFunc(all, func(r reading) bool { return r.ignored == "" }) {
		got.Ignored = ""
	} else {
		got.Messages = nil
	}
	slices.Sort(got.Unknown)
	got.Unknown = slices.Compact(got.Unknown)
	return got
}
