package standalone

import (
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// IndexFile is the name of the saved index in the data directory. At 1,000 events a second, rebuilding the index
// from the log takes seconds. With the file, a node that starts reads only the last minute of events.
const IndexFile = "ids"

// fileHeader begins the index file. The minutes follow.
type fileHeader struct {
	Epoch string
	UpTo  uint64 // the file is complete up to this event
}

// loadIndex fills the index with the ids of the events that are already in the log.
func (f *Follower) loadIndex(ctx context.Context) error {
	now := time.Now()
	end, err := f.locate(ctx)
	if err != nil {
		return err
	}
	first, err := f.cfg.Log.Since(ctx, f.cfg.Stream, evsubject.All, now.Add(-f.cfg.DedupWindow))
	if err != nil {
		return err
	}
	// limit caps a stored time at now, in case the clock was set back, and gives it a monotonic reading.
	limit := func(t time.Time) time.Time { return now.Add(-max(now.Sub(t), 0)) }
	minutes, upTo, err := readIndex(filepath.Join(f.cfg.Dir.Path, IndexFile), f.cfg.Epoch(), end)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		f.cfg.Logger.Warn().Err(err).Msg("cannot use the saved deduplication index; rebuilding it from the log")
		// After a power failure, the file may be ahead of the log. It would look valid once the log has grown.
		if err := f.writeIndex(nil, 0); err != nil {
			return fmt.Errorf("discarding the saved deduplication index: %w", err)
		}
	}
	for i := range minutes {
		minutes[i].Begun = limit(minutes[i].Begun)
	}
	f.index.restore(minutes, upTo)
	return f.scan(ctx, max(cmp.Or(first, end+1)-1, upTo), func(m *jetstream.RawStreamMsg) {
		f.index.add(m.Header.Get(jetstream.MsgIDHeader), m.Sequence, limit(m.Time))
	})
}

// saveRegularly saves the index once a minute if there were new events, until ctx is done.
func (f *Follower) saveRegularly(ctx context.Context) {
	for range signal.Ticks(ctx.Done(), time.Minute) {
		if err := f.SaveIndex(ctx, math.MaxUint64); err != nil && ctx.Err() == nil {
			f.cfg.Logger.Warn().Err(err).Msg("failed to save the deduplication index; after a restart, the first event will wait while it is rebuilt from the log")
		}
	}
}

// SaveIndex writes the index file, unless it is up to date or already covers the events up to seq. Call it before
// removing recent events from the log, because the index could not be rebuilt from them.
func (f *Follower) SaveIndex(ctx context.Context, seq uint64) error {
	if err := f.catchUp(ctx); err != nil {
		return err
	}
	f.saving.Lock()
	defer f.saving.Unlock()
	if f.saved >= seq {
		return nil
	}
	minutes, upTo := f.index.snapshot()
	if upTo == f.saved {
		return nil
	}
	if err := f.writeIndex(minutes, upTo); err != nil {
		return fmt.Errorf("saving the deduplication index: %w", err)
	}
	f.saved = upTo
	return nil
}

func (f *Follower) writeIndex(minutes []minute, upTo uint64) error {
	return f.cfg.Dir.Replace(IndexFile, func(w io.Writer) error {
		out := gob.NewEncoder(w)
		err := out.Encode(fileHeader{f.cfg.Epoch(), upTo})
		for _, m := range minutes {
			err = errors.Join(err, out.Encode(m))
		}
		return err
	})
}

// readIndex reads the index file of the log that has this epoch and ends at the sequence end.
func readIndex(name, epoch string, end uint64) (minutes []minute, upTo uint64, err error) {
	f, err := os.Open(name) // #nosec G304 -- in the log's own directory
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = f.Close() }()
	in := gob.NewDecoder(f)
	var head fileHeader
	if err := in.Decode(&head); err != nil {
		return nil, 0, err
	}
	if head.Epoch != epoch || head.UpTo > end {
		return nil, 0, fmt.Errorf("%w: the file belongs to a log with epoch %s and at least %d events, but this log has epoch %s and %d events", logerr.ErrForeign, head.Epoch, head.UpTo, epoch, end)
	}
	for {
		var m minute
		switch err := in.Decode(&m); {
		case errors.Is(err, io.EOF):
			return minutes, head.UpTo, nil
		case err != nil:
			return nil, 0, err
		}
		minutes = append(minutes, m)
	}
}
