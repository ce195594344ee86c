package lease

import (
	"context"
)

// Lead elects one leader among the nodes that call it with the same name, and calls run on that node. When the
// leader's lease expires, the context of run is cancelled. run is then called again on the next leader, which
// may be the same node. Lead releases the lease and returns when ctx is done or when run returns on its own. It also
// releases the lease if run panics.
func (l *Leases) Lead(ctx context.Context, name string, run func(ctx context.Context) error) error {
	for {
		lease, err := l.claim(ctx, name, true)
		if err != nil {
			return err
		}
		for err == nil {
			var expired bool
			if expired, err = lease.runWhileValid(ctx, run); !expired {
				return err
			}
			err = lease.Wait(ctx) // fails if another node has taken the lease
		}
	}
}

// runWhileValid calls run, and reports whether the lease expired meanwhile. Otherwise it releases the lease.
func (le *Lease) runWhileValid(ctx context.Context, run func(context.Context) error) (expired bool, err error) {
	while, end := le.Context(ctx)
	defer func() {
		end()
		if !expired {
			_ = le.Release(context.WithoutCancel(ctx)) // if this fails, the lease expires
		}
	}()
	err = run(while)
	return while.Err() != nil && ctx.Err() == nil, err
}
