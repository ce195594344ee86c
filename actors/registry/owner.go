package registry

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Owners decides whose an event or a channel is. An event can name an owner, such as a supplierId, in two places:
//
//   - In its channel. The owner is the segment that a mapping for that channel captures as {supplierId}. If no
//     mapping captures it and the channel starts with "supplier", the owner is one of its [event.OwnerSegments].
//     If both are known suppliers, the channel reaches only the integration that a mapping names along with its owner's ID.
//     Failing that, the owner is the segment at the position of {supplierId} in the integration's own channel
//     template. A channel that a mapping declares as shared names no owner.
//   - In its payload, in the field supplierId. A couple can also be named by the event's weddingId.
//
// An integration does not receive an event that names a different owner. See also [Registry.OtherWedding].
type Owners struct{ r *Registry }

// NotFor returns the owner of an event, such as "supplierId 77", if it differs from the integration's owner.
// Otherwise it returns "". vars holds the variables that the matching mapping captured, if there is one.
func (r *Registry) NotFor(ev *event.Event, in *event.Integration, vars map[string]string) string {
	if of := r.OtherChannel(ev.Channel, in, vars); of != "" {
		return of
	}
	of := ""
	for name, own := range in.Owner {
		told := PayloadID(ev.Payload, name)
		if told == "" && event.IsCoupleVar(name) && len(r.Owners.named(name, strings.Split(ev.Channel, ":"))) == 0 {
			told = ev.WeddingID
			if names := ev.WeddingNames(nil); told == own && isOtherKind(names, name, own) {
				told = names[0].String() // the same number, but of the other kind
			}
		}
		other := name + " " + told
		differs := told != "" && told != own
		if differs && (of == "" || other < of) {
			of = other
		}
	}
	return of
}

// OtherChannel is like NotFor, but examines only the channel. An integration neither receives events from another
// owner's channel nor publishes on it.
func (r *Registry) OtherChannel(channel string, in *event.Integration, vars map[string]string) string {
	if run := loadRunOf(channel); run != event.LoadRun(in.ID) {
		return cmp.Or(run, "the installation")
	}
	if event.IsPlannerChannel(channel) {
		if event.MayPlan(in.Owner, channel) {
			return ""
		}
		return "the planner"
	}
	segments, of := strings.Split(channel, ":"), ""
	for name, own := range in.Owner {
		if vars[name] == own {
			continue
		}
		named := r.Owners.onChannel(name, segments, in, vars)
		if len(named) == 0 || slices.Contains(named, own) && !r.Owners.contested(in, name, segments, named) {
			continue
		}
		if other := name + " " + strings.Join(named, " or "); of == "" || other < of {
			of = other // pick the smallest, so that the result does not depend on map order
		}
	}
	if of != "" && r.Owners.IsShared(channel) {
		return ""
	}
	return of
}

// onChannel returns the values that a channel may have for one of the variables of an integration's owner.
func (o *Owners) onChannel(name string, segments []string, in *event.Integration, vars map[string]string) []string {
	if vars[name] != "" {
		return []string{vars[name]}
	}
	if named := o.named(name, segments); len(named) > 0 {
		return named
	}
	return ownerAtTemplatePosition(in.Channel, strings.Join(segments, ":"), name)
}

// contested reports whether another known owner is among the values that a channel may have for a variable of an integration's
// owner. A mapping to that integration settles the matter if it spells out the owner's ID.
func (o *Owners) contested(in *event.Integration, name string, segments, values []string) bool {
	own := in.Owner[name]
	if !slices.ContainsFunc(values, func(id string) bool { return id != own && o.knows(name, id) }) {
		return false
	}
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	return !slices.ContainsFunc(o.r.index.match(segments, everyType, nil), func(route *route) bool {
		direct := slices.ContainsFunc(route.mapping.Targets, func(t event.Target) bool { return t.Integration == in.ID })
		return direct && slices.Contains(route.segments(), own)
	})
}

// knows reports whether an owner has an integration or a stored wedding.
func (o *Owners) knows(name, id string) bool {
	if event.IsCoupleVar(name) && o.hasWedding(event.KindOfChannel(name), id) {
		return true
	}
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	return o.r.index.owns(name, id)
}

// hasWedding reports whether a stored wedding has an ID of the given kind.
func (o *Owners) hasWedding(kind event.IDKind, id string) bool {
	weddings := o.r.weddings.Load()
	return weddings != nil && (*weddings).Has(event.WeddingName{Kind: kind, ID: id})
}

// ownerAtTemplatePosition returns the segment of channel at the position of the variable name in the template own.
func ownerAtTemplatePosition(own, channel, name string) []string {
	p, err := event.ParsePattern(own)
	if err != nil {
		return nil // the integration has no channel template
	}
	if vars, ok := p.Match(channel); ok && vars[name] != "" {
		return []string{vars[name]}
	}
	return nil
}

// isOtherKind reports whether a wedding's first name has the number id, but not as the kind of ID that variable holds.
func isOtherKind(names []event.WeddingName, variable, id string) bool {
	if len(names) == 0 {
		return false
	}
	first := names[0]
	sameNumber := first.IsNumber() && first.ID == id
	otherKind := first.Kind != event.BareID && string(first.Kind)+"Id" != variable
	bothKinds := len(names) > 1 && names[1].ID == id
	return sameNumber && otherKind && !bothKinds
}

// Of returns the supplier whose channel this is, or nil. A supplier is a supplierId, or any other variable that
// owns an integration and does not name a couple. vars holds the weddingId and the coupleId that the channel has, if its
// name alone does not show them, or else [event.SharedVar].
func (o *Owners) Of(channel string) (supplier, vars map[string]string) {
	var room [event.MaxChannelSegments]string
	segments := split(channel, room[:0])
	if len(segments) < 2 {
		return nil, nil
	}
	supplier, vars = o.mapped(segments)
	if vars == nil && len(event.OwnerSegments(segments)) > 1 {
		vars = o.storedWeddingOn(channel)
	}
	return supplier, vars
}

// MayNameNewWedding reports whether [Owners.Of] could find a channel's wedding among those that this node does not know yet.
func (o *Owners) MayNameNewWedding(channel string) bool {
	if len(event.CoupleSegments(channel)) < 2 {
		return false
	}
	_, vars := o.Of(channel)
	return vars == nil
}

// mapped is like Of, but knows no weddings.
func (o *Owners) mapped(segments []string) (supplier, vars map[string]string) {
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	name, value := "", ""
	for _, route := range o.r.index.match(segments, everyType, nil) {
		if o.r.index.shares(route) {
			return nil, map[string]string{event.SharedVar: route.mapping.ID}
		}
		for _, c := range route.definitions() {
			sortsFirst := name == "" || c.name < name
			switch segment := segments[c.at]; {
			case event.IsCoupleVar(c.name):
				collect.Put(&vars, c.name, segment)
			case name == supplierVar: // it takes precedence
			case c.name == supplierVar, sortsFirst && o.r.index.owns(c.name, segment):
				name, value = c.name, segment
			}
		}
	}
	if name == "" {
		name = varOfChannel(segments)
		value = o.r.index.supplierAmong(name, event.OwnerSegments(segments))
	}
	if value == "" {
		return nil, vars
	}
	return map[string]string{name: value}, vars
}

// varOfChannel returns the owner variable that a channel's first segment stands for, such as venueId.
func varOfChannel(segments []string) string { return strings.TrimSuffix(segments[0], "s") + "Id" }

// supplierAmong returns the one of a channel's [event.OwnerSegments] that is a supplier's ID, or "".
func (x *index) supplierAmong(name string, ids []string) string {
	if event.IsCoupleVar(name) {
		return ""
	}
	if name == supplierVar && len(ids) == 1 {
		return ids[0]
	}
	return only(ids, func(id string) bool { return x.owns(name, id) })
}

// storedWeddingOn returns the variable for the one of a channel's [event.CoupleSegments] that names a stored wedding, or nil.
func (o *Owners) storedWeddingOn(channel string) map[string]string {
	kind := event.KindOfChannel(channel)
	id := only(event.CoupleSegments(channel), func(id string) bool { return o.hasWedding(kind, id) })
	if id == "" {
		return nil
	}
	return map[string]string{string(kind) + "Id": id}
}

// only returns the ID for which fits is true, or "" if there is none or more than one.
func only(ids []string, fits func(string) bool) (found string) {
	for _, id := range ids {
		if !fits(id) || id == found {
			continue
		}
		if found != "" {
			return ""
		}
		found = id
	}
	return found
}

// CapturedByOwner reports whether a mapping that an owner has stored contributes to the result of Of.
func (o *Owners) CapturedByOwner(channel string) bool {
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	return slices.ContainsFunc(o.r.index.match(strings.Split(channel, ":"), everyType, nil), func(route *route) bool {
		return route.mapping.ChargedTo != "" && len(route.definitions()) > 0
	})
}

const supplierVar = "supplierId"

// Unreachable returns an error for each target of m that can never receive an event, because the mapping's
// channels belong to a different owner, because it only receives, or because no integration has the target's custom category.
func (r *Registry) Unreachable(m *event.Mapping) (all []*event.FieldError) {
	for i, t := range m.Targets {
		add := func(field, format string, args ...any) {
			all = append(all, &event.FieldError{Field: fmt.Sprintf("targets[%d]%s", i, field), Reason: fmt.Sprintf(format, args...)})
		}
		if r.isUnused(t.Category) {
			add(".category", "no integration has the category %s, so nothing is sent to this target; check the spelling, or give a webhook integration that category", t.Category)
		}
		e, ok := r.Lookup(t.Integration)
		if ok && e.ReceivesOnly {
			add("", "%s has no url, so it only receives webhooks and nothing is sent to this target; set its url, or remove the target", t.Integration)
		} else if ok && event.IsPlannerChannel(m.Pattern) && !event.MayPlan(e.Integration.Owner, m.Pattern) {
			add("", "%s receives no events from these channels: they are for the planner only. Choose an integration without an owner", t.Integration)
		} else if reason := r.Owners.foreignTarget(m.Pattern, t); reason != "" && !m.Shared {
			add("", "%s receives no events from these channels: %s. Choose an integration of that owner, or set shared if several owners share the channel",
				t.Integration, reason)
		}
	}
	return all
}

// foreignTarget says why a pattern's channels are not those of the owner of a target's integration, or returns "".
func (o *Owners) foreignTarget(pattern string, t event.Target) string {
	e, ok := o.r.Lookup(t.Integration)
	if !ok {
		return ""
	}
	segments := strings.Split(pattern, ":")
	for _, name := range slices.Sorted(maps.Keys(e.Integration.Owner)) {
		own, named := e.Integration.Owner[name], o.named(name, segments)
		if slices.Contains(segments, "{"+name+"}") || slices.Contains(named, own) {
			continue
		}
		if len(named) > 0 {
			return fmt.Sprintf("it belongs to %s %s, but the channels belong to %s", name, own, strings.Join(named, " or "))
		}
	}
	return ""
}

// named returns the values of an owner variable that appear in the segments of a channel or a pattern.
func (o *Owners) named(name string, segments []string) (values []string) {
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	for _, route := range o.r.index.match(segments, everyType, nil) {
		if o.r.index.shares(route) {
			return nil
		}
		for _, c := range route.definitions() {
			if c.name == name && event.ValidSegment(segments[c.at]) {
				values = collect.AppendNew(values, segments[c.at])
			}
		}
	}
	kind := strings.TrimSuffix(strings.TrimSuffix(name, "Id"), "_id")
	if len(values) > 0 || !strings.EqualFold(strings.TrimSuffix(segments[0], "s"), kind) {
		return values
	}
	return literalOwnerSegments(segments)
}

// literalOwnerSegments returns the [event.OwnerSegments] of a pattern, or nil if one of them matches any ID.
func literalOwnerSegments(segments []string) []string {
	ids := event.OwnerSegments(segments)
	if slices.ContainsFunc(ids, func(id string) bool { return !event.ValidSegment(id) }) {
		return nil
	}
	return ids
}

// owns reports whether any integration belongs to the given owner.
func (x *index) owns(name, value string) bool {
	var buf [128]byte
	return x.owners[string(appendVar(buf[:0], name, value))] > 0
}

// PayloadID returns the string or number in a payload field, or "" if there is none.
func PayloadID(payload json.RawMessage, name string) string {
	if !bytes.Contains(payload, []byte(name)) && !bytes.Contains(payload, []byte(`\u`)) {
		return "" // fast path that avoids decoding most payloads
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
	_ = json.Unmarshal(fields[name], &number) // any other type is not an ID
	return number.String()
}
