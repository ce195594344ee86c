package access_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const adminText = "wsk_0123456789-admin_key"

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// log is a bucket in a real log.
type log struct {
	*buckets.Bucket
	put  func() error // runs before each Put, if not nil
	puts atomic.Int64
}

// Put counts its calls.
func (l *log) Put(ctx context.Context, key string, data []byte) (uint64, error) {
	l.puts.Add(1)
	if l.put != nil {
		if err := l.put(); err != nil {
			return 0, err
		}
	}
	return l.Bucket.Put(ctx, key, data)
}

func openLog(tb testing.TB) *log {
	tb.Helper()
	j, err := journal.Open(tb.Context(), journal.Config{Dir: tb.TempDir(), Shards: 1, Logger: zerolog.Nop()})
	must(tb, err)
	tb.Cleanup(func() { must(tb, j.Close(context.Background())) })
	b, err := j.KV(tb.Context(), "config")
	must(tb, err)
	return &log{Bucket: b}
}

func open(tb testing.TB, l access.Bucket, now func() time.Time) *access.Keyring {
	tb.Helper()
	admin, err := access.NewConfigured("admin", event.SecretOf(adminText))
	must(tb, err)
	r, err := access.Open(tb.Context(), access.Config{Bucket: l, Configured: []access.Configured{admin}, Logger: zerolog.Nop(), Now: now})
	must(tb, err)
	tb.Cleanup(r.Close)
	return r
}

// createKey creates a key and returns its caller.
func createKey(tb testing.TB, r *access.Keyring, by *access.Caller, k access.Key) (*access.Caller, access.Key) {
	tb.Helper()
	made, text, err := r.Create(tb.Context(), by, k)
	must(tb, err)
	c, err := r.Find(text.Reveal())
	must(tb, err)
	return c, made
}

// waitForError waits until f returns want, which may be nil.
func waitForError(tb testing.TB, description string, want error, f func() error) {
	tb.Helper()
	testkit.Eventually(tb, description, func() (any, bool) {
		err := f()
		return err, errors.Is(err, want)
	})
}
