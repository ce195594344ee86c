package journal

import (
	"context"
	"sync"
)

// List returns the entries whose keys match filter, which has the syntax of [Bucket.WatchKeys]. On error, the
// result may be incomplete.
func (b *Bucket) List(ctx context.Context, filter string) ([]Value, error) {
	return Listed(ctx, func(ctx context.Context, change func(Change), ready func()) error {
		return b.WatchKeys(ctx, filter, change, ready)
	})
}

// Listed runs a watch, such as [Bucket.Watch], until it is ready, and returns the initial values. On error, the
// result may be incomplete.
func Listed(ctx context.Context, watch func(ctx context.Context, change func(Change), ready func()) error) (all []Value, err error) {
	ctx, done := context.WithCancel(ctx)
	defer done()
	complete := false
	err = watch(ctx, func(c Change) {
		if !complete && !c.Deleted {
			all = append(all, c.Value)
		}
	}, func() {
		complete = true
		done()
	})
	if complete {
		return all, nil
	}
	return all, err
}

// Follow starts a watch in a goroutine that running tracks, and returns once the watch is ready. The watch runs
// until life is done. ctx limits only the wait for it to become ready.
func Follow(ctx, life context.Context, running *sync.WaitGroup, watch func(ctx context.Context, ready func()) error) error {
	loaded := make(chan error, 2)
	running.Go(func() { loaded <- watch(life, func() { loaded <- nil }) })
	select {
	case err := <-loaded:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
