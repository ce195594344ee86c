package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// SalvageFiles adds the damage that it finds to the marker's plan, and then rewrites those files.
func SalvageFiles(ctx context.Context, catalog *assets.Catalog, checker *integrity.Checker) error {
	found, err := checker.FindDamage(ctx)
	if err != nil || len(found) == 0 {
		return err
	}
	plan := cmp.Or(catalog.Marker.Salvage, &assets.SalvagePlan{Damage: integrity.Describe(found), Folder: damage.NewFolderName()})
	plan.Gap = widenGap(plan.Gap, found)
	if err = catalog.SetSalvage(ctx, plan); err == nil {
		err = damage.Salvage(catalog.Dir, found, plan.Folder, plan.Damage)
	}
	if err != nil {
		return logerr.Store(catalog.Path, fmt.Errorf("salvaging: %w", err), "check the disk for errors and free space, and run the command again")
	}
	return nil
}

// widenGap adds the period of the lost writes to a gap, as far as it is known. It ignores the damage that cannot affect weddings.
func widenGap(gap layout.Gap, found []damage.Finding) layout.Gap {
	now := time.Now().UTC()
	for _, f := range found {
		if !slices.Contains([]string{layout.Weddings, layout.Events, layout.Work, layout.StreamOf(layout.BucketConfig)}, f.Stream()) {
			continue
		}
		gap.From, gap.To = cmp.Or(gap.From, now), now
		if !f.After.IsZero() && f.After.Before(gap.From) {
			gap.From = f.After.UTC()
		}
	}
	return gap
}
