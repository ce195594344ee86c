package registry

import (
	"maps"
	"slices"
	"strings"
)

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
