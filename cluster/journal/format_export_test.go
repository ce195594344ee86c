package journal

import (
	"context"

	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// CreateInFirstFormat makes Open create a new shared log as release 1.4 did.
func (c *Config) CreateInFirstFormat() { c.firstFormat = true }

// Upgraded reports whether the log had format 2 when Open returned.
func (j *Journal) Upgraded() bool {
	return j.catalog.Marker.Format == layout.Format && !j.catalog.Marker.Switching
}

// BeginSwitch takes the first of the two steps in which release 1.5 switches the format.
func (j *Journal) BeginSwitch(ctx context.Context) error {
	return j.catalog.ChangeMarker(ctx, func(m *assets.Marker) { m.Format, m.Switching = layout.Format, true })
}

// RemoveUnusedBundles runs the periodic removal, and returns the number of bundles that are left.
func (j *Journal) RemoveUnusedBundles(ctx context.Context) (int, error) {
	if err := j.Routing.RemoveUnusedBundles(ctx); err != nil {
		return 0, err
	}
	left, err := j.Routing.Bundles(ctx)
	return len(left), err
}

// WithoutSaving calls do while the node cannot write its bundle.
func (j *Journal) WithoutSaving(do func()) {
	j.Routing.WithoutSaving(do)
}
