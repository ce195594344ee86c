package scheduled

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// rereadScheduledEvery is how often a shard's leaseholder rebuilds its index, in case it missed the notice of an erasure.
const rereadScheduledEvery = time.Hour

// scheduledIndex is a shard owner's list of the subjects that have scheduled deliveries. It reads each delivery once, so a
// release costs the same however many other deliveries are scheduled. Only the goroutine that releases may change it.
type scheduledIndex struct {
	outdated atomic.Bool // something other than a release has removed deliveries
	builtAt  time.Time
	read     atomic.Uint64 // the last position that was read
	byName   map[string]*scheduledEntry
	byDue    scheduledEntries

	mu            sync.Mutex // scheduled to change byIntegration, and to read it from another goroutine
	byIntegration map[string]*scheduledGroup
}

type scheduledEntry struct {
	scheduledSubject
	integration string
	last        uint64          // position of the newest delivery
	first       *event.Delivery // without its contents; nil if it cannot be decoded
}

// scheduledEntries is sorted in the order of release.
type scheduledEntries []*scheduledEntry

func (all scheduledEntries) find(e *scheduledEntry) int {
	at, _ := slices.BinarySearchFunc(all, e, func(a, b *scheduledEntry) int { return compareScheduled(a.scheduledSubject, b.scheduledSubject) })
	return at
}

func (all scheduledEntries) with(e *scheduledEntry) scheduledEntries {
	return slices.Insert(all, all.find(e), e)
}

func (all scheduledEntries) without(e *scheduledEntry) scheduledEntries {
	if at := all.find(e); at > 0 {
		return slices.Delete(all, at, at+1)
	}
	all[0] = nil
	return all[1:]
}

// scheduledGroup has the entries of one integration.
type scheduledGroup struct {
	count uint64
	byDue scheduledEntries
}

func (s *Shard) filter() string { return fmt.Sprintf("wait.%d.>", s.number) }

// Cursor returns the subjects of a shard's scheduled deliveries, and a function that says up to which position its releases have
// read them. Any goroutine may call that function.
func Cursor(s *Shard) (filter string, position func() uint64) {
	return s.filter(), s.scheduled.read.Load
}

// updateScheduled reads the deliveries that were scheduled since the last call, and returns the entries that it added.
func (s *Shard) updateScheduled(ctx context.Context) (added []*scheduledEntry, err error) {
	x, client := &s.scheduled, s.store.Client
	if x.builtAt.IsZero() { // the server must have Open's subscription before the first read, or a notice could be lost
		if err := client.Retrier.Read(ctx, stream.TryTimeout, client.Sub.FlushWithContext); err != nil {
			return nil, client.Fail("listening for held deliveries", err)
		}
	}
	if x.outdated.Swap(false) || time.Since(x.builtAt) > rereadScheduledEvery {
		x.mu.Lock()
		x.builtAt, x.byDue = time.Now(), nil
		x.read.Store(0)
		x.byName, x.byIntegration = map[string]*scheduledEntry{}, map[string]*scheduledGroup{}
		x.mu.Unlock()
	}
	for n := DigestSize; n == DigestSize && err == nil; {
		n = 0
		err = client.ScanLeader(ctx, s.store.Stream, s.filter(), x.read.Load(), DigestSize, func(m *jetstream.RawStreamMsg) {
			n++
			x.read.Store(m.Sequence)
			if e := x.add(m, s.store.Decode); e != nil {
				added = append(added, e)
			}
		})
	}
	return added, client.Fail("reading held deliveries", err)
}

// add counts a scheduled delivery. It returns the subject's entry if that is new.
func (x *scheduledIndex) add(m *jetstream.RawStreamMsg, decode func([]byte) (*event.Delivery, error)) (added *scheduledEntry) {
	e := x.byName[m.Subject]
	if e == nil {
		due, ok := dueOf(m.Subject)
		tokens := strings.Split(m.Subject, ".")
		if !ok || len(tokens) != Tokens {
			return nil
		}
		e = &scheduledEntry{name: m.Subject, due: due, integration: tokens[3]}
		if d, err := decode(m.Data); err == nil { // the release reports and removes the others
			e.first, d.Body, d.Contents = d, nil, nil
		}
		added, x.byName[e.name], x.byDue = e, e, x.byDue.with(e)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	g := x.byIntegration[e.integration]
	if g == nil {
		g = &scheduledGroup{}
		x.byIntegration[e.integration] = g
	}
	if added != nil {
		g.byDue = g.byDue.with(e)
	}
	e.count, e.last = e.count+1, m.Sequence
	g.count++
	return added
}

// forgetScheduled removes an entry after a release, which found its deliveries up to the position found. If some were
// missing, they have been removed, unless the answer came from a former leader of the log that lacks them.
func (s *Shard) forgetScheduled(ctx context.Context, e *scheduledEntry, found uint64) error {
	if found < e.last {
		n, _, last, err := s.store.Client.Count(ctx, s.store.Stream, e.name)
		if err == nil && (n > 0 || last < e.last) {
			err = fmt.Errorf("%w: some are not visible yet", stream.ErrUnavailable)
		}
		if err != nil {
			return s.store.Client.Fail("releasing held deliveries", err)
		}
	}
	s.scheduled.remove(e)
	return nil
}

// remove forgets a subject whose deliveries have all been released.
func (x *scheduledIndex) remove(e *scheduledEntry) {
	delete(x.byName, e.name)
	x.byDue = x.byDue.without(e)
	x.mu.Lock()
	defer x.mu.Unlock()
	g := x.byIntegration[e.integration]
	if g.count, g.byDue = g.count-e.count, g.byDue.without(e); len(g.byDue) == 0 {
		delete(x.byIntegration, e.integration)
	}
}

// ScheduledCounts adds the shard's scheduled deliveries to counts, by integration, as of the last release. If ids is not nil, it
// adds only those integrations. It makes no request, and may be called from any goroutine.
func (s *Shard) ScheduledCounts(counts map[string]Count, ids []string) {
	x := &s.scheduled
	x.mu.Lock()
	defer x.mu.Unlock()
	add := func(id string, g *scheduledGroup) {
		if g != nil {
			counts[id] = Count{Count: g.count, Next: g.byDue[0].due}
		}
	}
	for _, id := range ids {
		add(id, x.byIntegration[id])
	}
	if ids == nil {
		for id, g := range x.byIntegration {
			add(id, g)
		}
	}
}
