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
			while, end := lease.Context(ctx)
			err = run(while)
			expired := while.Err() != nil && ctx.Err() == nil
			if end(); !expired {
				_ = lease.Release(context.WithoutCancel(ctx)) // if this fails, the lease expires
				return err
			}
			err = lease.Wait(ctx) // fails if another node has taken the lease
		}
	}
}
