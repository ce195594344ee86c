package contacts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

// A contact prefers a kind of address rather than one address, so that the choice outlasts a correction.

// setPreferred stores a plan's new preference, which must be the kind of one of its addresses.
func (d *draft) setPreferred(p *plan) error {
	wanted := strings.ToLower(strings.TrimSpace(p.after.Prefers))
	var kinds []string
	for _, in := range slices.Concat(d.known, p.added) {
		if vendor, err := adapter.Lookup(in.Vendor); err == nil && slices.Contains(p.order, in.ID) {
			kinds = collect.AppendNew(kinds, vendor.Describe().Reach.Kind) // a new integration has no category yet
		}
	}
	switch {
	case wanted == "", wanted == p.before.Prefers, slices.Contains(kinds, wanted):
		d.record.Prefers = wanted
		return nil
	case len(kinds) == 0:
		return &event.FieldError{Field: "prefers", Reason: "needs an address; add one first"}
	}
	return &event.FieldError{Field: "prefers", Reason: fmt.Sprintf(
		"the contact has no address of the kind %.40q; use %s, or leave it empty", p.after.Prefers, strings.Join(kinds, " or "))}
}

// checkUpgrade returns an *upgrade.UnfinishedError if a node would ignore a new preference.
func (d *draft) checkUpgrade(ctx context.Context) error {
	if d.record.Prefers == "" || d.stored != nil && d.stored.Prefers == d.record.Prefers {
		return nil
	}
	return d.registry.Upgrade().Require(ctx, upgrade.After84fabde1, "preferring a contact method")
}

// Kinds returns the kinds of the contact's addresses, among which it can prefer one.
func (c *Contact) Kinds() (kinds []string) {
	for _, a := range c.Addresses {
		kinds = collect.AppendNew(kinds, a.Kind)
	}
	return kinds
}
