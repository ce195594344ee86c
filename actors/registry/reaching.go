package registry

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
)

// Mentioning returns the IDs of a vendor's integrations whose settings may have an address, in any spelling. It can
// return others too. It decodes none of them, which would take too long for every incoming message.
func (r *Registry) Mentioning(vendor, to string) (ids []string) {
	records := r.stored(func(s *slot) bool { return s.vendor == vendor })
	wanted := fragmentOf(to)
	var text []byte
	for _, s := range records {
		if text = appendAlphanumeric(text[:0], s.data); bytes.Contains(text, wanted) {
			ids = append(ids, s.id)
		}
	}
	return ids
}

// fragmentOf returns the letters and digits that every spelling of an address has.
func fragmentOf(to string) []byte {
	// The last digits are the same in every spelling of a number.
	const lastDigits = 7
	key, _, _ := strings.Cut(address.Key(to), "xn--") // the settings may have the domain in Unicode
	if !strings.Contains(to, "@") && address.ResemblesPhone(to) {
		key = key[max(len(key)-lastDigits, 0):]
	}
	return appendAlphanumeric(nil, []byte(key))
}

// appendAlphanumeric appends the digits and the ASCII letters of a JSON text, in lower case.
func appendAlphanumeric(to, text []byte) []byte {
	for i := 0; i < len(text); i++ {
		switch c, lower := text[i], text[i]|0x20; {
		case c == '\\' && bytes.HasPrefix(text[i:], []byte(`\u`)):
			i += len(`u00a0`)
		case '0' <= c && c <= '9', 'a' <= lower && lower <= 'z':
			to = append(to, lower)
		}
	}
	return to
}

// PatternsTo returns the patterns of the mappings that have a wanted target. wanted must not call the registry.
func (r *Registry) PatternsTo(wanted func(event.Target) bool) (all []event.Pattern) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, route := range r.index.mappings {
		if !slices.ContainsFunc(route.mapping.Targets, wanted) {
			continue
		}
		if p, err := event.ParsePattern(route.mapping.Pattern); err == nil {
			all = append(all, p)
		}
	}
	return all
}

// MappingsFor is like [Registry.Mappings], but leaves out the mappings whose only target is none of the given integrations.
func (r *Registry) MappingsFor(integrations []string) []event.Mapping {
	r.mu.RLock()
	defer r.mu.RUnlock()
	routes := slices.Collect(maps.Values(r.index.otherMappings))
	for _, id := range integrations {
		routes = append(routes, r.index.mappingsTo[id]...)
	}
	return appendMappings(nil, slices.Values(routes))
}

// OwnedBy returns the integrations whose owner has all of the given variables, sorted by ID. Unless vars is empty, its
// cost does not depend on the number of other owners' integrations.
func (r *Registry) OwnedBy(vars map[string]string) []event.Integration {
	if len(vars) == 0 {
		return r.Integrations()
	}
	var records []storedIntegration
	r.mu.RLock()
	for _, group := range r.index.groupsWith(vars) {
		for _, s := range r.index.groups[group] {
			records = append(records, storedIntegration{s.id, s.data, s.revision})
		}
	}
	r.mu.RUnlock()
	return decodeSorted(records)
}

// groupsWith returns the keys of the groups whose owner has all of the given variables. vars must not be empty.
func (x *index) groupsWith(vars map[string]string) []string {
	var pairs []string
	for name, value := range vars {
		pairs = append(pairs, name+"="+value)
	}
	rarest := slices.MinFunc(pairs, func(a, b string) int { return len(x.groupsByVar[a]) - len(x.groupsByVar[b]) })
	return slices.DeleteFunc(slices.Clone(x.groupsByVar[rarest]), func(group string) bool {
		has := varsOf(group)
		return slices.ContainsFunc(pairs, func(pair string) bool { return !slices.Contains(has, pair) })
	})
}

// varsOf returns the owner's variables in a group key, each as name=value. An agency's own supplier also has the agency's.
func varsOf(group string) []string {
	pairs := strings.Split(group, ";")[1:]
	if len(pairs) == 1 {
		if _, id, _ := strings.Cut(pairs[0], "="); event.AgencyOfID(id) != "" {
			return append(pairs, event.AgencyVar+"="+event.AgencyOfID(id))
		}
	}
	return pairs
}

// RewrittenFields returns the payload fields that a mapping may set on the way from any of some channels to an integration.
func (r *Registry) RewrittenFields(in *event.Integration, channels []string) (fields []string) {
	reaches := func(t event.Target) bool {
		return t.Integration == in.ID || t.Category != "" && t.Category == in.Category
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, channel := range channels {
		for _, route := range r.index.match(split(channel, nil), everyType, nil) {
			if len(route.mapping.Fields) > 0 && slices.ContainsFunc(route.mapping.Targets, reaches) {
				fields = slices.AppendSeq(fields, maps.Keys(route.mapping.Fields))
			}
		}
	}
	return fields
}
