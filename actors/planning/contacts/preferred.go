package contacts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// A contact prefers a kind of address rather than one address, so that the choice outlasts a correction.

// setPreferred stores a change's new preference, which must be the kind of one of its addresses.
func (tx *transaction) setPreferred(p *addressChange) error {
	wanted := strings.ToLower(strings.TrimSpace(p.after.Prefers))
	var kinds []string
	for _, in := range slices.Concat(tx.known, p.added) {
		if vendor, err := adapter.Lookup(in.Vendor); err == nil && slices.Contains(p.order, in.ID) {
			kinds = collect.AppendNew(kinds, vendor.Describe().Reach.Kind) // a new integration has no category yet
		}
	}
	switch {
	case wanted == "", wanted == p.before.Prefers, slices.Contains(kinds, wanted):
		tx.after.Prefers = wanted
		return nil
	case len(kinds) == 0:
		return &event.FieldError{Field: "prefers", Reason: "needs an address; add one first"}
	}
	return &event.FieldError{Field: "prefers", Reason: fmt.Sprintf(
		"the contact has no address of the kind %.40q; use %s, or leave it empty", p.after.Prefers, strings.Join(kinds, " or "))}
}

// Kinds returns the kinds of the contact's addresses, among which it can prefer one.
func (c *Contact) Kinds() (kinds []string) {
	for _, a := range c.Addresses {
		kinds = collect.AppendNew(kinds, a.Kind)
	}
	return kinds
}
