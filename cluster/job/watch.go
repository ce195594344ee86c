package job

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
)

// Watch is a job that keeps a copy of stored values. It loads them all, calls ready on its own goroutine, and then
// follows their changes.
type Watch = func(ctx context.Context, ready func()) error

// reloadEvery is the delay after a watch has failed to load its values.
const reloadEvery = time.Second

// Watch returns watch as a supervised job, which calls ready only once. If the first load fails, the job returns the
// error. It retries the load after a restart, because the caller is then using the copy.
func (s *Supervisor) Watch(name string, watch Watch) Watch {
	return func(ctx context.Context, ready func()) error {
		loaded := false
		readyOnce := func() {
			if !loaded {
				loaded = true
				ready()
			}
		}
		return s.Run(ctx, name, func(ctx context.Context) error {
			if !loaded {
				return watch(ctx, readyOnce)
			}
			return s.reload(ctx, name, func(ctx context.Context) error { return watch(ctx, readyOnce) })
		})
	}
}

// Follow runs a watch as a supervised job, until ctx is done or the watch returns nil. No caller gets its errors, so it also
// retries the first load. The Supervisor must not be nil.
func (s *Supervisor) Follow(ctx context.Context, name string, watch Func) {
	_ = s.Run(ctx, name, func(ctx context.Context) error { return s.reload(ctx, name, watch) })
}

// reload calls watch until it returns nil or ctx is done, and returns its last result.
func (s *Supervisor) reload(ctx context.Context, name string, watch Func) error {
	for {
		err := watch(ctx)
		if err == nil || !backoff.Sleep(ctx, reloadEvery) {
			return err
		}
		s.cfg.Logger.Warn().Err(err).Str("job", name).Msg("cannot load the job's values; retrying")
	}
}
