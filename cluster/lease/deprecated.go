package lease

import "context"

// Hold calls run on the one node that owns the named lease.
//
// Deprecated: Use Lead.
func (l *Leases) Hold(ctx context.Context, name string, run func(ctx context.Context) error) error {
	return l.Lead(ctx, name, run)
}
