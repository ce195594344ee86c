package lease

import "context"

// Lead elects one leader among the nodes that call it with the same name, and calls run on that node. When the
// leader's lease expires, the context of run is cancelled. run is then called again on the next leader, which
// may be the same node. Lead releases the lease and returns when ctx is done or when run returns on its own.
func (l *Leases) Lead(ctx context.Context, name string, run func(ctx context.Context) error) error {
	for {
		lease, err := l.Claim(ctx, name)
		if err != nil {
			return err
		}
		for err == nil {
			var over bool
			if over, err = lease.run(ctx, run); over {
				_ = lease.Release(context.WithoutCancel(ctx)) // if this fails, the lease expires
				return err
			}
			err = lease.Wait(ctx) // fails if another node has taken the lease
		}
	}
}

// run calls run while the lease is valid. over is false if run returned because the lease expired.
func (le *Lease) run(ctx context.Context, run func(ctx context.Context) error) (over bool, err error) {
	while, end := le.Context(ctx)
	defer end()
	err = run(while)
	if ctx.Err() != nil || while.Err() == nil {
		return true, err
	}
	return false, nil
}
