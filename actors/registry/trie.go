package registry

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// route is a compiled mapping.
type route struct {
	mapping     event.Mapping
	captures    []capture           // sorted by name
	expressions *mappingExpressions // nil if the mapping has no expressions
	rules       []*rules            // one for each target; nil for a target without rules
	agency      string              // see spanningAgency
	loadRun     string              // the load test that its ID or its pattern names, if any
	digest      uint64              // of the stored mapping; see Basis
	implies     bool                // see impliesTypes
}

// capture is a variable in a pattern and the index of the segment that it captures.
type capture struct {
	name string
	at   int
}

// definitions returns the captures that say what a channel's segments mean. An agency cannot define that for other weddings.
func (r *route) definitions() []capture {
	if r.agency != "" {
		return nil
	}
	return r.captures
}

// newRoute compiles a validated mapping. Errors wrap an *ExpressionError or an *event.FieldError.
func newRoute(m event.Mapping) (*route, error) {
	r := &route{mapping: m, agency: spanningAgency(&m), implies: impliesTypes(&m)}
	segments := r.segments()
	r.loadRun = cmp.Or(event.LoadRun(m.ID), loadRunIn(segments))
	for i, s := range segments {
		if s[0] == '{' {
			r.captures = append(r.captures, capture{name: s[1 : len(s)-1], at: i})
		}
	}
	slices.SortFunc(r.captures, func(a, b capture) int { return strings.Compare(a.name, b.name) })
	var err error
	if r.rules, err = newRules(&m); err != nil {
		return nil, err
	}
	r.expressions, err = compileMapping(&m, r.captures)
	return r, err
}

// segments returns the segments of the pattern.
func (r *route) segments() []string { return strings.Split(r.mapping.Pattern, ":") }

// types returns the event types under which the route is indexed. "" means all types.
func (r *route) types() []string {
	if len(r.mapping.Types) == 0 {
		return []string{""}
	}
	types := r.mapping.Types
	if r.implies {
		types = slices.Concat(types, laterSystemTypes)
	}
	if len(r.mapping.Offered) > 0 {
		types = append(slices.Clip(types), laterTypes)
	}
	if listsChanges(types) {
		types = append(slices.Clip(types), event.TypeWeddingCancelled)
	}
	return slices.Compact(slices.Sorted(slices.Values(types)))
}

// node is a node in the trie of pattern segments. "*" and {name} share one branch, because both match any segment.
type node struct {
	literal map[string]*node
	any     *node
	end     routes // patterns that end here
	rest    routes // patterns that continue with "**"
}

// routes holds the routes at one position in the trie, sorted by event type. Most positions have one type, for which a map
// would take six times the memory.
type routes []routesOfType

type routesOfType struct {
	eventType string
	all       []*route
}

// find returns the position that an event type has or would have, and whether it is there.
func (r routes) find(eventType string) (int, bool) {
	return slices.BinarySearchFunc(r, eventType, func(of routesOfType, t string) int { return strings.Compare(of.eventType, t) })
}

func (r *routes) add(added *route) {
	for _, t := range added.types() {
		at, ok := r.find(t)
		if !ok {
			*r = slices.Insert(*r, at, routesOfType{eventType: t})
		}
		(*r)[at].all = append((*r)[at].all, added)
	}
}

func (r *routes) remove(removed *route) {
	for _, t := range removed.types() {
		at, _ := r.find(t)
		of := &(*r)[at]
		of.all = slices.DeleteFunc(of.all, func(other *route) bool { return other == removed })
		if len(of.all) == 0 {
			*r = slices.Delete(*r, at, at+1)
		}
	}
}

func (n *node) insert(r *route) { n.at(r.segments(), func(place *routes) { place.add(r) }) }

// remove removes a route that the trie has.
func (n *node) remove(r *route) { n.at(r.segments(), func(place *routes) { place.remove(r) }) }

// at calls change with the routes for a pattern, creating trie nodes as needed. It then prunes empty nodes.
func (n *node) at(segments []string, change func(*routes)) {
	if len(segments) == 0 {
		change(&n.end)
		return
	}
	switch s := segments[0]; {
	case s == "**":
		change(&n.rest)
	case s == "*" || s[0] == '{':
		n.any = cmp.Or(n.any, &node{})
		n.any.at(segments[1:], change)
		if n.any.empty() {
			n.any = nil
		}
	default:
		child := cmp.Or(n.literal[s], &node{})
		collect.Put(&n.literal, s, child)
		child.at(segments[1:], change)
		if child.empty() {
			delete(n.literal, s)
		}
	}
}

func (n *node) empty() bool {
	noChildren := len(n.literal) == 0 && n.any == nil
	return noChildren && len(n.end) == 0 && len(n.rest) == 0
}

// everyType makes match return the routes of all event types. It is not a valid event type itself.
const everyType = "*"

// match appends the routes that match the channel's segments and the event type. With everyType, a route appears
// once for each of its types.
func (n *node) match(segments []string, eventType string, to []*route) []*route {
	if len(segments) == 0 {
		return n.end.of(eventType, to)
	}
	to = n.rest.of(eventType, to)
	if child := n.literal[segments[0]]; child != nil {
		to = child.match(segments[1:], eventType, to)
	}
	if n.any != nil {
		to = n.any.match(segments[1:], eventType, to)
	}
	return to
}

func (r routes) of(eventType string, to []*route) []*route {
	if eventType == everyType {
		for _, of := range r {
			to = append(to, of.all...)
		}
		return to
	}
	if len(r) > 0 && r[0].eventType == "" {
		to = append(to, r[0].all...)
	}
	if at, ok := r.find(eventType); ok && eventType != "" {
		to = append(to, r[at].all...)
	}
	return to
}
