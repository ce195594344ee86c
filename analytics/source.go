package analytics

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Source is the record log as the recorder reads it. Sequence numbers start at 1, increase, and are not reused
// after a purge. Calls come from one goroutine at a time.
type Source interface {
	// Epoch identifies the log. It changes only when the log is recreated and starts at 1 again.
	Epoch() string
	// Records returns up to limit entries with sequence numbers greater than after, in order, plus any others that
	// share the last entry's number. If there are none, it waits up to wait and then returns no entries and no
	// error. It must not return an empty result if entries exist, because the recorder would treat them as erased.
	Records(ctx context.Context, after uint64, limit int, wait time.Duration) ([]event.RecordEntry, error)
	// SettleRecords blocks until RecordBounds reflects every record that was written before the call.
	SettleRecords(ctx context.Context) error
	// RecordBounds returns the first and last sequence numbers in the log. If the log is empty, last is the
	// most recently assigned number and first is last+1.
	RecordBounds(ctx context.Context) (first, last uint64, err error)
	// PurgeRecords removes the entries up to and including upTo. It is idempotent.
	PurgeRecords(ctx context.Context, upTo uint64) error
}
