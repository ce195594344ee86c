package journal

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/internal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Appended gives the position of a stored event. Duplicate is set if an event with the same DedupKey was stored
// in the last ten minutes.
type Appended = stream.Ack

// Append stores an event and returns when it is durable. While the log is unavailable, Append waits for up to
// Config.Patience. Waiting events are stored in the order of their Append calls. If the event stream is full,
// Append removes routed events to make room.
//
// It fails with a *event.ChannelError, ErrTooLarge, ErrFull, ErrUnavailable, ErrClosed or the context's error.
// After any of the last four, the event may still have been stored. Appending it again is safe, because it is
// deduplicated. If ev.UniqueID is set, a duplicate that differs from its original fails with a *ReusedIDError.
func (j *Journal) Append(ctx context.Context, ev *event.Event) (Appended, error) {
	return j.events.Append(ctx, ev)
}

// ReusedIDError means that a recent event on the same channel has the same ID and other contents.
type ReusedIDError = eventlog.ReusedIDError

// Last returns the sequence of the channel's newest event, or 0 if it has none.
func (j *Journal) Last(ctx context.Context, channel string) (uint64, error) {
	return j.events.Last(ctx, channel)
}

// EventAt returns the event with that sequence, or ErrNotFound. It also finds a removed event that a pending
// delivery needs.
func (j *Journal) EventAt(ctx context.Context, seq uint64) (*event.Event, error) {
	return j.events.EventAt(ctx, seq)
}

// Bounds returns the sequences of the oldest and newest stored event across all channels. In an empty log, first
// is last+1.
func (j *Journal) Bounds(ctx context.Context) (first, last uint64, err error) {
	return j.jet.ReadBounds(ctx, layout.Events)
}

// AppendAll stores the events in the given order, and returns their positions when all are durable. Concurrent
// calls, on any node, have the same order on all the channels that they share. Each event is deduplicated as in
// Append, so repeating a call stores only the missing events.
//
// It fails like Append, and then returns the positions of the leading events that are durable. The others may have
// been stored too, but never without the earlier events that have another id. An invalid event fails the call before
// anything is stored.
//
// There are two exceptions to the common order. The events that a repeated call adds follow whatever was stored in
// between. And a shared log orders each channel separately for a moment after an upgrade from a release
// without atomic batches.
func (j *Journal) AppendAll(ctx context.Context, events []*event.Event) ([]Appended, error) {
	return j.events.AppendAll(ctx, events)
}

// History returns up to limit events of a channel with a sequence above after, in ascending order. The first
// entry's Prev is 0. Events that the log has removed are not included. The result reflects every append that
// finished before the call, even if a lagging replica serves it.
func (j *Journal) History(ctx context.Context, channel string, after uint64, limit int) ([]Entry, error) {
	return j.events.History(ctx, channel, after, limit)
}

// HistoryFrom returns up to limit events with a sequence above after from all channels that match the pattern,
// in ascending order. Prev is 0 in every entry. The newest events may be missing until a later call.
func (j *Journal) HistoryFrom(ctx context.Context, pattern string, after uint64, limit int) ([]Entry, error) {
	return j.events.HistoryFrom(ctx, pattern, after, limit)
}

// HistoryLast returns the newest limit events of a channel, in ascending order. The first entry's Prev is 0.
func (j *Journal) HistoryLast(ctx context.Context, channel string, limit int) ([]Entry, error) {
	return j.events.HistoryLast(ctx, channel, limit)
}

// HistoryOf returns the newest limit events from all channels that match the pattern, in ascending order. Prev
// is 0 in every entry.
func (j *Journal) HistoryOf(ctx context.Context, pattern string, limit int) ([]Entry, error) {
	return j.events.HistoryOf(ctx, pattern, limit)
}

// EventsFrom returns the decodable ones among the next limit events of all channels, starting at a position. It has
// returned all such events up to the position end, which is math.MaxUint64 if there are no more.
func (j *Journal) EventsFrom(ctx context.Context, from uint64, limit int) (events []*event.Event, end uint64, err error) {
	return j.events.EventsFrom(ctx, from, limit)
}

// Entry is one event of a channel. Data is the event's JSON as stored; the receiver may keep it.
type Entry = eventlog.Entry

// Live calls fn for each event that is appended to a matching channel after Live returns. pattern is a channel
// name or a pattern with *, ** and {name}, as in event.ParsePattern. For a channel name, fn may also get events
// that were appended just before the call.
//
// The events of one subscription arrive in order, on a goroutine that is shared with other subscriptions, so fn
// must not block. No new call starts after stop returns.
//
// Events can be missed if the connection is lost or fn is too slow. The next entry's Prev then differs from the
// previous entry's Seq, and History returns the missing events.
func (j *Journal) Live(pattern string, fn func(Entry)) (stop func(), err error) {
	return j.events.Live(pattern, fn)
}

// Recent is like News, but responds from memory. upTo may lag behind the log by a moment, and newest may name an event
// that was erased. ok is false if this node does not know of all events above after, for example because it started
// later or was disconnected.
func (j *Journal) Recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool) {
	return j.events.Recent(channels, after)
}

// News returns the newest sequence of each given channel that has events above after. The result is complete up
// to the sequence upTo, which is the end of the log unless a lagging replica served the request.
func (j *Journal) News(ctx context.Context, channels []string, after uint64) (newest map[string]uint64, upTo uint64, err error) {
	return j.events.News(ctx, channels, after)
}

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
