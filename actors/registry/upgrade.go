package registry

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

// Upgrade returns the gate for features that every node must understand. r may be nil.
func (r *Registry) Upgrade() *upgrade.Gate {
	if r == nil {
		return nil
	}
	return r.config.Upgrade
}

// checkUpgrade returns an *upgrade.UnfinishedError if a node would ignore an integration or one of its limits.
func (r *Registry) checkUpgrade(ctx context.Context, in *event.Integration) error {
	switch {
	case in.Vendor == adapter.GoogleCalendar:
		return r.Upgrade().Require(ctx, upgrade.After6fb8f1f3, "connecting a Google calendar")
	case in.Limits.PerDay != 0, in.Limits.Unpaced:
		return r.Upgrade().Require(ctx, upgrade.After6fb8f1f3, "setting limits.perDay or limits.unpaced")
	}
	return nil
}
