package stream_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/internal/retrybudget"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	callers = 2000
	// Latencies of a log that loses requests, and of one that refuses them.
	silent   = time.Hour
	refusing = time.Duration(-1)
)

// crowd is many callers that each make one write, in virtual time.
type crowd struct {
	*stream.Retrier
	latency          atomic.Int64
	requests, stored atomic.Int64
	writing          sync.WaitGroup
}

func startCrowd(t *testing.T, size int, latency time.Duration) *crowd {
	t.Helper()
	r := stream.NewRetrier(nil, 15*time.Second, func() bool { return false }, nil)
	c := &crowd{Retrier: r}
	c.latency.Store(int64(latency))
	for range size {
		c.writing.Go(func() {
			if r.Write(t.Context(), c.request) == nil {
				c.stored.Add(1)
			}
		})
	}
	t.Cleanup(c.writing.Wait)
	return c
}

func (c *crowd) request(ctx context.Context) error {
	c.requests.Add(1)
	latency := time.Duration(c.latency.Load())
	if latency == refusing {
		return nats.ErrNoResponders
	}
	select {
	case <-time.After(latency):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func TestASlowLogGetsFewRetries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCrowd(t, callers, 3*time.Second)
		c.writing.Wait()
		t.Logf("%d requests", c.requests.Load())
		if c.stored.Load() != callers || c.requests.Load() > callers*5/4 {
			t.Errorf("%d requests stored %d of %d writes", c.requests.Load(), c.stored.Load(), callers)
		}
	})
}

func TestARequestThatIsAlwaysSlowSucceeds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCrowd(t, 1, 7*time.Second)
		c.writing.Wait()
		if c.stored.Load() != 1 {
			t.Errorf("it failed after %d requests", c.requests.Load())
		}
	})
}

func TestAllWritesFollowTheEndOfAnOutage(t *testing.T) {
	t.Parallel()
	for name, outage := range map[string]struct {
		latency   time.Duration
		announced bool
		recovery  time.Duration
	}{
		"a frozen leader is replaced": {silent, true, 300 * time.Millisecond},
		"a dead leader is replaced":   {refusing, true, 300 * time.Millisecond},
		"requests are no longer lost": {silent, false, 1500 * time.Millisecond},
		"the server has started":      {refusing, false, 500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := startCrowd(t, callers, outage.latency)
			<-time.After(2900 * time.Millisecond)
			if retries := c.requests.Load() - callers; retries > 12*retrybudget.Slots {
				t.Errorf("%s: %d retries during the outage", name, retries)
			}
			c.latency.Store(int64(2 * time.Millisecond))
			if outage.announced {
				c.latency.Store(int64(40 * time.Millisecond)) // too slow for the writes to take turns
				c.Moved()
			}
			<-time.After(outage.recovery)
			if n := c.stored.Load(); n != callers {
				t.Errorf("%s: %d of %d writes are stored", name, n, callers)
			}
		})
	}
}

func TestOnlyExemptRetriesPassASpentBudget(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCrowd(t, callers, silent)
		<-time.After(2 * time.Second)
		repeat := func(ctx context.Context) error { return c.Repeat(ctx, func(context.Context) error { return nil }) }
		if err := stream.Bounded(t.Context(), time.Second, repeat); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("an ordinary retry returned %v, want it to wait", err)
		}
		if err := stream.Bounded(retrybudget.Exempt(t.Context()), time.Second, repeat); err != nil {
			t.Errorf("an exempt retry: %v", err)
		}
	})
}
