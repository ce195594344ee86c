// Package space frees and adds room in the log's streams: it deletes and purges messages, evicts the oldest entries of a full
// stream, and enlarges one. It starts no lasting goroutines.
package space

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Manager removes messages for one node. It is safe for concurrent use.
type Manager struct {
	Jet     *jsclient.Client
	JS      jetstream.JetStream
	Syncer  *durability.Syncer
	Removed *prometheus.CounterVec // counts the evicted entries, by part
	Logger  zerolog.Logger

	silentRemovals atomic.Bool // the last removal got no response; see RequestRemoval

	mu                  sync.Mutex           // serializes evictions and enlargements
	evictedAt, warnedAt map[string]time.Time // by stream
}

// ExpectsSilentRemovals reports whether removals are checked without waiting for their responses.
func (sp *Manager) ExpectsSilentRemovals() bool { return sp.silentRemovals.Load() }

// Remove deletes one message. A missing message is not an error. It does not use Stream.DeleteMsg of nats.go,
// which drops the error code that identifies a missing message.
func (sp *Manager) Remove(ctx context.Context, name string, seq uint64) error {
	return sp.RemoveAs(ctx, name, seq, false)
}

// RemoveAtOnce is the number of deletions that are requested concurrently.
const RemoveAtOnce = 64

// RemoveWork deletes deliveries, RemoveAtOnce at a time. After an error, any of them may remain.
func (sp *Manager) RemoveWork(ctx context.Context, seqs []uint64) error {
	for some := range slices.Chunk(seqs, RemoveAtOnce) {
		var asked job.Group
		for _, seq := range some {
			asked.Go(func() error { return sp.Remove(ctx, layout.Work, seq) })
		}
		if err := asked.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// Overwrite is the option of RemoveAs that also overwrites the message's bytes on disk.
const Overwrite = true

// RemoveAs does the work of remove. If erase is true, it also overwrites the bytes.
func (sp *Manager) RemoveAs(ctx context.Context, name string, seq uint64, erase bool) error {
	err := sp.Syncer.DropReplaced(ctx, name) // or a restart could restore the message's predecessor
	if err == nil {
		err = sp.DeleteMessage(ctx, name, seq, erase)
	}
	if errors.Is(stream.KindOf(err), stream.ErrNotFound) {
		return nil
	}
	return sp.Jet.Fail(fmt.Sprintf("deleting %s %d", name, seq), err)
}

// DeleteMessage deletes one message. It fails if the message is missing.
func (sp *Manager) DeleteMessage(ctx context.Context, name string, seq uint64, erase bool) error {
	which := jsclient.At(seq)
	return sp.RequestRemoval(ctx, name, "MSG.DELETE.", fmt.Sprintf(`"no_erase":%t,%s`, !erase, which), which, seq+1)
}

// PurgeWork deletes a subject's entries below a position from the work stream, in one atomic step.
func (sp *Manager) PurgeWork(ctx context.Context, subject string, below uint64) error {
	return sp.PurgeSubject(ctx, layout.Work, subject, below)
}

// PurgeSubject deletes a subject's messages below a position, in one atomic step.
func (sp *Manager) PurgeSubject(ctx context.Context, name, subject string, below uint64) error {
	return sp.RequestRemoval(ctx, name, "PURGE.", fmt.Sprintf(`"filter":%q,"seq":%d`, subject, below), jsclient.Next(subject, 1), below)
}

// How long RequestRemoval waits for a response before it checks the result: normally, and after a silent removal.
const (
	removalWait       = stream.TryTimeout / 2
	silentRemovalWait = 20 * time.Millisecond
)

// RequestRemoval sends a request that removes messages. It has succeeded if the leader says so, or if the query first
// finds no message below the given position.
//
// The query is needed because a leader can apply removals without ever responding. In nats-server 2.15, a replica
// that has replayed its snapshot during startup believes that it is still recovering until it is restarted. That
// happens if it had to catch up while its stream had no leader.
func (sp *Manager) RequestRemoval(ctx context.Context, name, api, body, first string, below uint64) error {
	return sp.Jet.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		var checking sync.WaitGroup
		gone := false
		if sp.Jet.Replicated() {
			checking.Go(func() {
				gone = sp.awaitRemoval(ctx, name, first, below)
				cancel()
			})
		}
		answer, err := sp.Jet.AskLeader(ctx, api+name, body)
		cancel()
		checking.Wait()
		switch {
		case err == nil: // a leader that responds late is not silent
			sp.silentRemovals.Store(false)
			return CheckRemoval(answer)
		case gone:
			sp.silentRemovals.Store(true)
			return nil
		}
		return err
	})
}

// awaitRemoval calls noneBelow at growing intervals, within the retry budget. It returns false when ctx is done.
func (sp *Manager) awaitRemoval(ctx context.Context, name, first string, below uint64) bool {
	delays := backoff.Backoff{First: removalWait, Max: time.Minute}
	if sp.silentRemovals.Load() {
		delays.First = silentRemovalWait
	}
	check := func(ctx context.Context) error {
		if !sp.noneBelow(ctx, name, first, below) {
			return stream.ErrUnavailable
		}
		return nil
	}
	for delays.Wait(ctx) {
		if sp.Jet.Retrier.Repeat(ctx, check) == nil {
			return true
		}
	}
	return false
}

// noneBelow reports whether the leader confirms that the query first finds no message below the given position.
func (sp *Manager) noneBelow(ctx context.Context, name, first string, below uint64) bool {
	m, err := sp.Jet.GetFromLeader(ctx, name, first)
	return errors.Is(stream.KindOf(err), stream.ErrNotFound) || err == nil && m.Seq >= below
}

// PurgeRange removes the messages from first, which is the start of the stream, to end-1, and returns their number.
// If the leader removes them without responding (see RequestRemoval), the number includes any gaps.
func (sp *Manager) PurgeRange(ctx context.Context, name string, first, end uint64) (uint64, error) {
	n, err := sp.Purge(ctx, name, fmt.Sprintf(`"seq":%d`, end))
	if errors.Is(err, context.DeadlineExceeded) && sp.Jet.Replicated() && sp.noneBelow(ctx, name, OldestMessage, end) {
		return end - first, nil
	}
	return n, err
}

// OldestMessage is the query for the first message of a stream.
const OldestMessage = `"seq":1,"next_by_subj":">"`

// CheckRemoval returns an error unless a response confirms a removal.
func CheckRemoval(answer []byte) error {
	var a struct {
		Success bool `json:"success"`
	}
	if err := jsclient.DecodeResponse(answer, &a); err != nil {
		return err
	}
	if !a.Success {
		return errors.New("the log did not delete the message")
	}
	return nil
}

// HasEvent reports whether the log still stores the event with the given sequence.
func (sp *Manager) HasEvent(ctx context.Context, seq uint64) (bool, error) {
	m, err := sp.Jet.Find(ctx, layout.Events, jsclient.At(seq))
	return err == nil && m.Seq > 0, sp.Jet.Fail(fmt.Sprintf("looking for %s %d", layout.Events, seq), err)
}
