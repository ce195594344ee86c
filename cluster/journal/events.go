package journal

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Appended gives the position of a stored event. Duplicate is set if an event with the same DedupKey was stored
// in the last ten minutes.
type Appended = stream.Ack

// Bounds returns the sequences of the oldest and newest stored event across all channels. In an empty log, first
// is last+1.
func (j *Journal) Bounds(ctx context.Context) (first, last uint64, err error) {
	return j.jet.ReadBounds(ctx, layout.Events)
}

// Entry is one event of a channel. Data is the event's JSON as stored; the receiver may keep it.
type Entry = eventlog.Entry

// HasEvent reports whether the log still stores the event with the given sequence. It asks the stream's leader,
// which never lags.
func (j *Journal) HasEvent(ctx context.Context, seq uint64) (bool, error) {
	return j.space.HasEvent(ctx, seq)
}

// StopWaiting makes writes fail with ErrClosed instead of waiting for an unavailable log, including those that
// are already waiting. The node calls it during shutdown.
func (j *Journal) StopWaiting() { j.conns.Retrier.Stop() }

// Repeat calls do once, when the node's retry budget allows it. Use it to repeat a call that has failed with ErrUnavailable.
func (j *Journal) Repeat(ctx context.Context, do func(context.Context) error) error {
	return j.conns.Retrier.Repeat(ctx, do)
}

// Patient returns a context in which several calls share one limit on waiting for the log, starting now.
func Patient(ctx context.Context) context.Context { return stream.PatientSince(ctx, time.Now()) }

// Resumed returns a channel that is closed when the connection for live events next reconnects.
func (j *Journal) Resumed() <-chan struct{} { return j.jet.Resumed.Wait() }
