package journal_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/progress"
)

// An item is one entry in each stream of the log: an event, a delivery, a dead letter, a record, a wedding and so on. It is also
// the sequence of the first four.
type item uint64

const (
	lastItem      item = 40
	firstUnrouted item = 5 // the earlier events are routed
	itemPadding        = 3600
	// itemStreamBytes is the largest size at which NATS uses blocks of 32 kB, which hold about seven items.
	itemStreamBytes = 120_000
)

// itemOwners name the channels and the integrations. In a log with gaps, c has one item in an early block, and gone has none.
var itemOwners = []string{"a", "b", "c", "gone"}

// smallBlocks spreads the items over several blocks.
func smallBlocks(c *journal.Config) {
	c.Shards = 1
	for _, size := range []*int64{&c.EventBytes, &c.WorkBytes, &c.DeadBytes, &c.RecordBytes, &c.WeddingBytes, &c.SeenBytes} {
		*size = itemStreamBytes
	}
}

// doomed selects the items that are deleted: the first, single ones, whole blocks, and the last.
func (i item) doomed() bool { return i <= 2 || i == 5 || 10 < i && i <= 26 || i == 29 || i > 31 }

func (i item) owner() string {
	if i == 1 || i == lastItem {
		return "gone"
	}
	return itemOwners[i%3]
}

// The kinds of pending deliveries.
const (
	kindScheduled = iota
	kindParked
	kindReview
	kindQueued
)

func (i item) kind() int { return int(i % 4) }

func (i item) id() string { return fmt.Sprintf("i%02d", uint64(i)) }

// value is the item as a long number, which the seen bucket takes for a sequence.
func (i item) value() []byte { return fmt.Appendf(nil, "%0*d", itemPadding, uint64(i)) }

// contents is what a test has written to a log.
type contents struct {
	items       []item // those that still exist, in order
	last        item
	storedAfter map[item]time.Time
	deliveries  map[item]*event.Delivery
	letters     map[item]*event.DeadLetter
	backlog     progress.Backlog
}

func newContents() *contents {
	return &contents{storedAfter: map[item]time.Time{}, deliveries: map[item]*event.Delivery{}, letters: map[item]*event.DeadLetter{}}
}

// where returns the existing items that pass all filters.
func (c *contents) where(filters ...func(item) bool) []item {
	return slices.DeleteFunc(slices.Clone(c.items), func(i item) bool {
		return slices.ContainsFunc(filters, func(passes func(item) bool) bool { return !passes(i) })
	})
}

func (c *contents) has(i item) bool { return slices.Contains(c.items, i) }

// first returns the oldest existing item, or last+1.
func (c *contents) first() item { return append(slices.Clone(c.items), c.last+1)[0] }

func ownedBy(owner string) func(item) bool { return func(i item) bool { return i.owner() == owner } }

func above(after item) func(item) bool { return func(i item) bool { return i > after } }

func ofKind(kinds ...int) func(item) bool {
	return func(i item) bool { return slices.Contains(kinds, i.kind()) }
}

// mustWrite makes the writes in order. It repeats each one while a cluster elects a leader.
func mustWrite(t *testing.T, writes ...func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	for n, write := range writes {
		if err := retryUnavailable(ctx, write); err != nil {
			t.Fatalf("write %d: %v", n+1, err)
		}
	}
}

// fillWithGaps stores all items, and deletes the doomed ones. It takes turns, so that the streams do not become full.
func (c *contents) fillWithGaps(t *testing.T, j *journal.Journal) {
	t.Helper()
	for c.last < lastItem {
		for range 10 {
			c.add(t, j)
		}
		for _, i := range c.where(item.doomed) {
			c.remove(t, j, i)
		}
	}
	marker := streamStatus(t, j, layout.WeddingIndex).LastSeq                                       // of the last removal, which expires in time
	c.backlog = progress.Backlog{{From: 1, To: uint64(firstUnrouted - 1), Cause: progress.Earlier}} // a takeover adds the same span
	mustWrite(t,
		func(ctx context.Context) error { return j.DeleteMessage(ctx, layout.WeddingIndex, marker) },
		func(ctx context.Context) error { return j.Routing.AddToBacklog(ctx, c.backlog...) },
	)
}

func (c *contents) add(t *testing.T, j *journal.Journal) {
	t.Helper()
	c.last++
	i, now := c.last, time.Now()
	ev, d := newEvent("c:"+i.owner()), newDelivery(uint64(i), i.owner())
	ev.ID, ev.Payload = i.id(), fmt.Appendf(nil, "%q", i.value())
	d.Body = ev.Payload
	if i.kind() == kindScheduled {
		d.NotBefore = now.Add(time.Hour).Truncate(time.Millisecond)
	}
	letter := &event.DeadLetter{V: event.Version, Delivery: *d}
	c.items, c.storedAfter[i], c.deliveries[i], c.letters[i] = append(c.items, i), now, d, letter

	mustWrite(t,
		func(ctx context.Context) error { return errorOf(j.Append(ctx, ev)) },
		func(ctx context.Context) error { return addPending(ctx, j, i, d) },
		func(ctx context.Context) error { return j.AddDeadLetter(ctx, letter) },
		func(ctx context.Context) error { return j.Record(ctx, i.id(), newRecord(string(i.value()))) },
		func(ctx context.Context) error { return errorOf(j.Weddings().Save(ctx, i.id(), i.value(), 0)) },
		func(ctx context.Context) error { return j.Weddings().SaveEntry(ctx, i.id(), []byte(i.owner())) },
		func(ctx context.Context) error {
			return errorOf(j.Buckets.Get("seen").Put(ctx, "k."+i.id(), i.value()))
		},
		func(ctx context.Context) error {
			return errorOf(j.Buckets.Get("config").Put(ctx, "k."+i.id(), i.value()))
		},
		func(ctx context.Context) error {
			return j.Clients.Change(ctx, "crm", i.id(), func(c *clientsync.Client) { c.Had = true })
		},
		func(ctx context.Context) error {
			return j.Clients.PutSynced(ctx, "crm", i.owner(), clientsync.Synced{ID: i.id()})
		},
	)
}

func addPending(ctx context.Context, j *journal.Journal, i item, d *event.Delivery) error {
	switch i.kind() {
	case kindParked:
		return j.Park(ctx, d)
	case kindReview:
		return j.Work.ReviewQueue().Add(ctx, i.owner(), d)
	}
	return j.Work.Enqueue(ctx, d)
}

func (c *contents) remove(t *testing.T, j *journal.Journal, i item) {
	t.Helper()
	c.items = c.where(func(other item) bool { return other != i })
	for _, name := range []string{layout.Events, layout.Work, layout.Dead, layout.Records} {
		mustWrite(t, func(ctx context.Context) error { return j.DeleteMessage(ctx, name, uint64(i)) })
	}
	mustWrite(t,
		func(ctx context.Context) error { return j.Weddings().Delete(ctx, i.id()) },
		func(ctx context.Context) error { return j.Clients.Forget(ctx, "crm", i.owner(), i.id()) },
	)
	for _, name := range []string{"seen", "config"} {
		mustWrite(t, func(ctx context.Context) error { return j.Buckets.Get(name).Delete(ctx, "k."+i.id()) })
		if i%2 == 0 { // the delete marker has expired
			mustWrite(t, func(ctx context.Context) error {
				return j.PurgeSubject(ctx, layout.StreamOf(name), layout.SubjectOf(name, "k."+i.id()))
			})
		}
	}
}

// empty leaves no message in the streams of the items.
func (c *contents) empty(t *testing.T, j *journal.Journal) {
	t.Helper()
	for _, i := range c.where(above(9)) {
		c.remove(t, j, i)
	}
	c.items = nil
	for _, name := range layout.BackedUp() {
		if !strings.HasSuffix(name, layout.BucketRouted) {
			mustWrite(t, func(ctx context.Context) error { return j.PurgeSubject(ctx, name, ">") })
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

// exists turns ErrNotFound into a result.
func exists(err error) (bool, error) {
	if errors.Is(err, journal.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}
