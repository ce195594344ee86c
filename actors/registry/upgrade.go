package registry

import (
	"context"
	"encoding/json"
	"strings"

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

// requireUpgradeFor refuses a setting that an older node would misread. Settings that it does not know only keep its deliveries pending.
func (r *Registry) requireUpgradeFor(ctx context.Context, in *event.Integration) error {
	var settings struct{ URL string }
	if in.Vendor == "webhook" && json.Unmarshal(in.Settings, &settings) == nil && strings.Contains(settings.URL, "{weddingId}") {
		return r.Upgrade().Require(ctx, upgrade.AfterA141b95b, "{weddingId} in a webhook's URL")
	}
	return nil
}
