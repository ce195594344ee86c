package registry

import (
	"context"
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

// Put is like [Contacts.Commit], but ignores c.Pending and does not modify c.
func (cs *Contacts) Put(ctx context.Context, c *Contact) error {
	return cs.Commit(ctx, c.reconciled(), nil)
}

// Delete removes a contact's record, and leaves its integrations.
func (cs *Contacts) Delete(ctx context.Context, id string) error {
	return cs.r.remove(ctx, contactKey(id))
}
