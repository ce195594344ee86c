package registry

import (
	"maps"
	"slices"
	"strings"
)

// DecodedIntegrations returns the number of integrations that have been decoded since they were loaded.
func (r *Registry) DecodedIntegrations() (n int) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, s := range r.index.integrations {
		if s.entry.Load() != nil {
			n++
		}
	}
	return n
}

// Problems returns the ignored records, sorted by bucket and key.
func (r *Registry) Problems() []Problem {
	r.mu.RLock()
	defer r.mu.RUnlock()
	all := slices.AppendSeq([]Problem{}, maps.Values(r.problems))
	slices.SortFunc(all, func(a, b Problem) int {
		return strings.Compare(a.Bucket+"/"+a.Key, b.Bucket+"/"+b.Key)
	})
	return all
}
