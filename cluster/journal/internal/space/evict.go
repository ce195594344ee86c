package space

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Evictable reports whether a full stream evicts its oldest entries instead of refusing new ones. subject
// restricts which entries are evicted; "" means all. Only history that no pending work depends on is evictable.
// Events have their own rules; see package retention.
func Evictable(name string) (subject string, ok bool) {
	switch name {
	case layout.Records, layout.StreamOf(layout.BucketSeen):
		return "", true
	case layout.StreamOf(layout.BucketAnswers): // but not sessions, whose keys have two segments
		return "$KV." + layout.BucketAnswers + ".*", true
	}
	return "", false
}

const (
	// EvictShare is the size of a full stream divided by the least that one eviction removes.
	EvictShare = 16
	// evictWarnEvery limits how often a full stream is logged.
	evictWarnEvery = time.Minute
)

// WithEviction calls write. If the stream is full and evictable, it evicts old entries and retries.
func (sp *Manager) WithEviction(ctx context.Context, name string, write func(context.Context) error) error {
	for {
		begun := time.Now()
		err := write(ctx)
		subject, gives := Evictable(name)
		if !gives || !errors.Is(err, stream.ErrFull) && !errors.Is(stream.KindOf(err), stream.ErrFull) {
			return err
		}
		if evicted, failed := sp.evict(ctx, name, subject, begun); !evicted {
			return errors.Join(err, failed)
		}
	}
}

// evict removes the oldest entries of a stream, unless another goroutine has done so after since. It returns
// false if there is nothing left to remove.
func (sp *Manager) evict(ctx context.Context, name, subject string, since time.Time) (bool, error) {
	sp.mu.Lock()
	defer sp.mu.Unlock()
	if sp.evictedAt == nil {
		sp.evictedAt, sp.warnedAt = map[string]time.Time{}, map[string]time.Time{}
	}
	if sp.evictedAt[name].After(since) {
		return true, nil
	}
	info, err := sp.JS.Stream(ctx, name)
	if err != nil {
		return false, err
	}
	state := info.CachedInfo().State
	for share := uint64(EvictShare); share > 0; share /= 2 { // widen the range if most entries have other subjects
		var removed uint64
		if subject == "" { // purging by sequence drops whole files
			removed, err = sp.PurgeRange(ctx, name, state.FirstSeq, state.FirstSeq+(state.LastSeq-state.FirstSeq)/share+1)
		} else {
			removed, err = sp.Purge(ctx, name, fmt.Sprintf(`"filter":%q,"keep":%d`, subject, state.Msgs-state.Msgs/share))
		}
		if err != nil {
			return false, err
		}
		if removed == 0 {
			continue
		}
		now := time.Now()
		sp.evictedAt[name] = now
		sp.Removed.WithLabelValues(layout.PartOf(name)).Add(float64(removed))
		if now.Sub(sp.warnedAt[name]) > evictWarnEvery {
			sp.warnedAt[name] = now
			sp.Logger.Warn().Str("log_part", layout.PartOf(name)).Uint64("removed", removed).Uint64("bytes", state.Bytes).
				Msg("this part of the log is full; evicting its oldest entries to make room")
		}
		return true, nil
	}
	return false, nil
}

// Purge removes messages and returns their number, which Purge in nats.go does not report.
func (sp *Manager) Purge(ctx context.Context, name, what string) (removed uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, jsclient.Timeout)
	defer cancel()
	answer, err := sp.Jet.AskLeader(ctx, "PURGE."+name, what)
	if err != nil {
		return 0, err
	}
	var a struct {
		Purged uint64 `json:"purged"`
	}
	err = jsclient.DecodeResponse(answer, &a)
	return a.Purged, err
}

// A bucket is enlarged by 1/enlargeShare. That is less than the reserve, so ordinary writes gain no room.
const enlargeShare = 2 * layout.ReserveShare

// Force calls write. If the stream is full, it enlarges the stream by at least need bytes and calls write again.
func (sp *Manager) Force(ctx context.Context, name string, need int64, write func() error) error {
	err := write()
	if !errors.Is(stream.KindOf(err), stream.ErrFull) {
		return err
	}
	if failed := sp.Enlarge(ctx, name, need); failed != nil {
		return errors.Join(err, failed)
	}
	return write()
}

// Enlarge raises a stream's size limit. The new limit depends on the stored bytes and not on the old limit, so
// that concurrent calls do not add up.
func (sp *Manager) Enlarge(ctx context.Context, name string, need int64) error {
	sp.mu.Lock()
	defer sp.mu.Unlock()
	s, err := sp.JS.Stream(ctx, name)
	if err != nil {
		return err
	}
	config, used := s.CachedInfo().Config, int64(s.CachedInfo().State.Bytes)
	size := used + max(used/enlargeShare, need)
	if size <= config.MaxBytes {
		return nil
	}
	config.MaxBytes = size
	if _, err := sp.JS.UpdateStream(ctx, config); err != nil {
		return err
	}
	sp.Logger.Warn().Str("log_part", layout.PartOf(name)).Int64("bytes", size).
		Msg("this part of the log is full; enlarged it for a write that cannot wait")
	return nil
}
