package registry

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// An event names an owner, such as a supplierId, in two places:
//
//   - its channel, in the segment that a mapping of that channel captures as {supplierId}. Where none does, a
//     channel that begins with "supplier" names suppliers by the segments that are ids: those with a digit, and those
//     that integrations are owned by. Else it is the segment where the integration's own channel has {supplierId}.
//   - its payload, in the field supplierId; a couple also by the event's weddingId.
//
// One that names another owner than the integration's is not for that integration.

// NotFor says of whom an event is, such as "supplierId 77", where that is not the integration's owner, else "". The
// variables are those that the mapping captured, if one leads there.
func (r *Registry) NotFor(ev *event.Event, in *event.Integration, vars map[string]string) string {
	if of := r.OtherChannel(ev.Channel, in, vars); of != "" {
		return of
	}
	of := ""
	for name, own := range in.Owner {
		told := payloadID(ev.Payload, name)
		if told == "" && (name == "coupleId" || name == "weddingId") && len(r.named(name, strings.Split(ev.Channel, ":"))) == 0 {
			told = ev.WeddingID
		}
		if other := name + " " + told; told != "" && told != own && (of == "" || other < of) {
			of = other
		}
	}
	return of
}

// OtherChannel is NotFor as far as the channel tells: an integration neither gets events from there nor publishes there.
func (r *Registry) OtherChannel(channel string, in *event.Integration, vars map[string]string) string {
	segments, of := strings.Split(channel, ":"), ""
	for name, own := range in.Owner {
		if vars[name] == own {
			continue
		}
		named := []string{vars[name]}
		if named[0] == "" {
			named = r.named(name, segments)
		}
		if len(named) == 0 {
			named = placed(in.Channel, channel, name)
		}
		if len(named) == 0 || slices.Contains(named, own) {
			continue
		}
		if other := name + " " + named[0]; of == "" || other < of {
			of = other // whichever comes first in the map, the same is said each time
		}
	}
	return of
}

// placed returns what stands in a channel where an integration's own has the variable.
func placed(own, channel, name string) []string {
	p, err := event.ParsePattern(own)
	if err != nil {
		return nil // it has none
	}
	if vars, ok := p.Match(channel); ok && vars[name] != "" {
		return []string{vars[name]}
	}
	return nil
}

// Unreachable says which targets of a mapping get nothing of it, since its channels are another owner's.
func (r *Registry) Unreachable(m *event.Mapping) (all []*event.FieldError) {
	for i, t := range m.Targets {
		e, ok := r.Lookup(t.Integration)
		if !ok {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(e.Integration.Owner)) {
			own, segments := e.Integration.Owner[name], strings.Split(m.Pattern, ":")
			if slices.Contains(segments, "{"+name+"}") {
				continue
			}
			if named := r.named(name, segments); len(named) > 0 && !slices.Contains(named, own) {
				all = append(all, &event.FieldError{
					Field: fmt.Sprintf("targets[%d]", i),
					Reason: fmt.Sprintf("%s receives no events from these channels: it belongs to %s %s, but the channels belong to %s. Choose an integration of that owner, or one for everybody",
						t.Integration, name, own, named[0]),
				})
			}
		}
	}
	return all
}

// named returns the values of an owner variable that a channel, or a pattern's literal segments, name.
func (r *Registry) named(name string, segments []string) (values []string) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	take := func(segment string) {
		if event.ValidSegment(segment) && !slices.Contains(values, segment) {
			values = append(values, segment)
		}
	}
	for _, route := range r.index.patterns.match(segments, everyType, nil) {
		for _, c := range route.captures {
			if c.name == name {
				take(segments[c.at])
			}
		}
	}
	kind := strings.TrimSuffix(strings.TrimSuffix(name, "Id"), "_id")
	if len(values) > 0 || !strings.EqualFold(strings.TrimSuffix(segments[0], "s"), kind) {
		return values
	}
	for _, s := range segments[1:] {
		if strings.ContainsAny(s, "0123456789") || r.index.owns(name, s) {
			take(s)
		}
	}
	return values
}

// owns reports whether some integration belongs to that owner.
func (x *index) owns(name, value string) bool {
	var buf [128]byte
	for _, c := range event.Categories() {
		if len(x.groups[string(appendVar(append(buf[:0], c...), name, value))]) > 0 {
			return true
		}
	}
	return false
}

// payloadID returns a text or number that stands in a field of a payload, else "".
func payloadID(payload json.RawMessage, name string) string {
	if !bytes.Contains(payload, []byte(name)) && !bytes.Contains(payload, []byte(`\u`)) {
		return "" // which is most of them, and costs less than reading them
	}
	var fields map[string]json.RawMessage
	if event.Decode(payload, &fields) != nil {
		return ""
	}
	var id string
	if json.Unmarshal(fields[name], &id) == nil {
		return id
	}
	var number json.Number
	_ = json.Unmarshal(fields[name], &number) // else it is no id
	return number.String()
}
