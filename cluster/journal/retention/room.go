package retention

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// roomPause is the pause between the attempts of an Append that waits for room.
	roomPause = 50 * time.Millisecond
	// stuckAfter is the age at which an unrouted event counts as stuck. Append does not wait for such an event.
	stuckAfter = 10 * time.Second
	// alarmingFill is the share of the event stream that must be irremovable for Fills to report the stream.
	alarmingFill = 0.8
)

// WithRoom calls write. While the event stream is full, it makes room for size bytes and calls write again.
func (en *Enforcer) WithRoom(ctx context.Context, size int, write func() error) error {
	for begun, tries := time.Now(), 0; ; tries++ {
		err := write()
		if !layout.IsStreamFull(err) {
			return err
		}
		full := time.Now()
		blocked := en.makeRoom(ctx, size, leaderFill, full)
		lasting := blocked != nil && !isBrief(en.Jet.Fail("", blocked))
		timedOut := tries > 0 && full.Sub(begun) > en.Jet.Patience
		if lasting || timedOut {
			return withCause(err, blocked)
		}
		if blocked != nil || tries > 0 {
			if backoff.Sleep(ctx, roomPause); ctx.Err() != nil {
				return withCause(err, blocked)
			}
		}
	}
}

// isBrief reports whether an obstacle to making room is likely to go away soon.
func isBrief(err error) bool {
	if unrouted, ok := errors.AsType[*offsets.UnroutedError](err); ok {
		return unrouted.Owned && time.Since(unrouted.Stored) < stuckAfter
	}
	return errors.Is(err, stream.ErrUnavailable)
}

// withCause adds the reason why no room was made to the error of a full stream. The cause is not wrapped, so that
// the error remains an ErrFull only.
func withCause(full, cause error) error {
	if cause == nil {
		return full
	}
	return fmt.Errorf("%w; cannot make room: %s", full, cause.Error())
}

// eventCapacity returns the size that the event stream should stay within. It is below the stream's limit if the
// configured size was lowered while the stream held more.
func (en *Enforcer) eventCapacity(info *jetstream.StreamInfo) int64 {
	if configured := en.Capacity; configured > 0 {
		return min(configured, info.Config.MaxBytes)
	}
	return info.Config.MaxBytes
}

// exceeds reports whether size more bytes would fill the event stream beyond the given ratio.
func (en *Enforcer) exceeds(info *jetstream.StreamInfo, size int, ratio float64) bool {
	capacity := en.eventCapacity(info)
	return capacity > 0 && float64(info.State.Bytes)+float64(size) > ratio*float64(capacity)
}

// makeRoom removes the oldest events until size more bytes fit within the given fill ratio. It fails only if that
// was necessary and it could not remove any. If another attempt has failed after since, it returns that attempt's
// error, so that many refused events cause few requests.
func (en *Enforcer) makeRoom(ctx context.Context, size int, ratio float64, since time.Time) error {
	return en.exclusive(ctx, func() error {
		if en.blockedAt.After(since) {
			return en.blocked
		}
		begun := time.Now()
		removed, state, err := en.removeOldest(ctx, size, ratio)
		if removed == 0 {
			if err != nil && ctx.Err() == nil {
				en.blocked, en.blockedAt = err, begun
			}
			return err
		}
		en.Space.Removed.WithLabelValues(layout.PartOf(layout.Events)).Add(float64(removed))
		if begun.Sub(en.warnedAt) > time.Hour {
			en.warnedAt = begun
			en.Logger.Info().Str("log_part", layout.PartOf(layout.Events)).Uint64("removed", removed).Time("oldest", state.FirstTime).
				Msg("removing routed events before log.eventAge to make room; raise log.maxStore to keep them longer")
		}
		if err := en.noteRemoval(ctx, state); err != nil {
			en.Logger.Debug().Err(err).Msg("failed to record that events were removed early; the next removal records it")
		}
		return nil
	})
}

// removeOldest does the work of makeRoom in steps of 1/EvictShare of the events. It returns the number of removed
// events and the last state of the stream that it saw.
func (en *Enforcer) removeOldest(ctx context.Context, size int, ratio float64) (removed uint64, state jetstream.StreamState, err error) {
	for {
		info, err := en.Jet.Info(ctx, layout.Events)
		if err != nil {
			return removed, state, err
		}
		if state = info.State; !en.exceeds(info, size, ratio) {
			return removed, state, nil
		}
		// The newest event always stays. A restarted node loads its deduplication index only if it finds a recent event.
		end := min(state.FirstSeq+max(state.Msgs/space.EvictShare, 1), state.LastSeq)
		if end <= state.FirstSeq || int64(size) > info.Config.MaxBytes {
			return removed, state, fmt.Errorf("the limit of %d bytes is too small for events of this size", info.Config.MaxBytes)
		}
		n, err := en.removeEvents(ctx, state.FirstSeq, end)
		if removed += n; n == 0 {
			return removed, state, err
		}
	}
}

// canMakeRoom reports whether removing events can keep the event stream from filling up. If the routing offsets cannot
// be read, no event can be removed either.
func (en *Enforcer) canMakeRoom(ctx context.Context, events layout.StreamStatus) bool {
	ratio := float64(events.Bytes) / float64(events.MaxBytes)
	if ratio < alarmingFill {
		return true
	}
	if ratio > followerFill && errors.Is(en.Scheduled.CheckRoom(ctx), stream.ErrFull) { // there is no room for copies
		return false
	}
	unrouted, err := en.Offsets.OldestUnrouted(ctx, events.FirstSeq, events.LastSeq+1)
	if err != nil || unrouted == nil {
		return err == nil
	}
	// This assumes events of equal size. It becomes exact once the events before the unrouted one are removed.
	staying := min(events.LastSeq+1-unrouted.Seq, events.Messages)
	return ratio*float64(staying)/float64(events.Messages) < alarmingFill
}
