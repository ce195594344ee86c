package facts

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// WithoutDetails returns a copy of the statement's event that has only its facts and IDs, or nil if it has nothing else.
func (s *Statement) WithoutDetails(ev *event.Event) *event.Event {
	var payload map[string]json.RawMessage
	if len(s.Details) == 0 || event.Decode(ev.Payload, &payload) != nil {
		return nil
	}
	maps.DeleteFunc(payload, func(name string, _ json.RawMessage) bool { return slices.Contains(s.others, name) })
	bare := *ev
	bare.Payload, _ = event.Encode(payload) // every value is valid JSON
	return &bare
}

// Content returns what a delivery of the event says about the stored wedding with the given ID.
func (s *Statement) Content(id string) event.Content {
	c := event.Content{Wedding: id, Events: []uint64{s.Stamp.Seq}, Facts: slices.Concat(s.Facts, s.Details), Keep: s.Keep}
	c.Facts = slices.DeleteFunc(c.Facts, func(f event.Fact) bool { return IsSchedulePart(f.Name) })
	for i, f := range c.Facts {
		c.Facts[i].Value = CompactValue(f.Name, f.Value)
	}
	return c
}

// WithoutDetails returns a content without the details.
func WithoutDetails(c event.Content) event.Content {
	c.Facts = slices.DeleteFunc(slices.Clone(c.Facts), func(f event.Fact) bool { return IsDetail(f.Name) })
	return c
}

// OnlyFacts reports whether a delivery has no other purpose than to state a wedding's facts, and no note or other field.
func OnlyFacts(c event.Content) bool {
	hasDetail := slices.ContainsFunc(c.Facts, func(f event.Fact) bool { return IsDetail(f.Name) })
	return !hasDetail && !IsAside(c)
}

// Join adds the contents of a delivery to those of its digest, which states the newest value of each fact. If the
// delivery is not included in the digest's body, Join adds only its events. A digest is never superseded.
func Join(digest, contents []event.Content, included bool) []event.Content {
	for _, c := range contents {
		at := slices.IndexFunc(digest, func(d event.Content) bool { return d.Wedding == c.Wedding })
		if at < 0 {
			at, digest = len(digest), append(digest, event.Content{Wedding: c.Wedding, Keep: true})
		}
		d := &digest[at]
		d.Events = append(d.Events, c.Events...)
		for _, f := range c.Facts {
			switch i := slices.IndexFunc(d.Facts, func(own event.Fact) bool { return own.Name == f.Name }); {
			case !included:
			case i < 0:
				d.Facts = append(d.Facts, f)
			case f.Stamp.After(d.Facts[i].Stamp):
				d.Facts[i] = f
			}
		}
	}
	return digest
}

// NewestStamp returns the newest stamp of a delivery's facts.
func NewestStamp(c event.Content) (s event.Stamp) {
	for i, f := range c.Facts {
		if i == 0 || f.Stamp.After(s) {
			s = f.Stamp
		}
	}
	return s
}

// IsAside reports whether a delivery is an event with another purpose than to state facts, such as a payment. Its message says only
// the event's own facts.
func IsAside(c event.Content) bool {
	oneRoutedEvent := c.Correction == "" && len(c.Events) == 1
	return len(c.Facts) == 0 || c.Keep && oneRoutedEvent
}

// Cancels reports whether a delivery calls off the wedding or a booking.
func Cancels(c event.Content) bool {
	return slices.ContainsFunc(c.Facts, func(f event.Fact) bool { return DecidesNeed(f.Name) && f.Value == Cancelled })
}

// HasFact reports whether a list has a value of the fact with the given name.
func HasFact(facts []event.Fact, name string) bool {
	return slices.ContainsFunc(facts, func(f event.Fact) bool { return f.Name == name })
}
