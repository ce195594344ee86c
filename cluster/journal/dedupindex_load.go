package journal

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// To read the ids of ten minutes from the log takes seconds, after 1,000 events a second. So they are also written to a file beside it, from
// which a node that starts has all but the latest.

const idsFile = "ids"

// idsHead begins the file. The minutes follow.
type idsHead struct {
	Epoch string
	UpTo  uint64 // there are the ids of all events up to this one
}

// appended returns the sequence of the event of the last ten minutes that has an id, or 0. The log itself knows what is under way.
func (j *Journal) appended(ctx context.Context, id string) (uint64, error) {
	for {
		seq, complete := j.known.find(id, time.Now())
		if complete {
			return seq, nil
		}
		if err := j.readKnown(ctx); err != nil {
			return 0, err
		}
	}
}

// readKnown reads the ids that are missing.
func (j *Journal) readKnown(ctx context.Context) error {
	const all = "ev.*.>"
	k, now := &j.known, time.Now()
	k.reading.Lock()
	defer k.reading.Unlock()
	k.mu.Lock()
	complete, after := k.complete(), k.read
	k.mu.Unlock()
	if complete {
		return nil
	}
	_, end, err := j.bounds(ctx, streamEvents)
	if err != nil {
		return err
	}
	if after == 0 {
		first, err := j.jet.Since(ctx, streamEvents, all, now.Add(-dedupWindow))
		if err != nil {
			return err
		}
		if after = end; first > 0 {
			after = max(first-1, j.loadKnown(now, end))
		}
	}
	_, last, err := j.jet.ScanReplica(ctx, streamEvents, all, after, 1<<62, func(m *jetstream.RawStreamMsg) {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.add(m.Header.Get(jetstream.MsgIDHeader), m.Sequence, now.Add(-max(now.Sub(m.Time), 0)))
	})
	if err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.read = max(end, last)
	if k.first == 0 {
		k.first, k.last = k.read+1, k.read
	}
	return nil
}

// keepKnown reads the ids before somebody has to wait for that, and writes the file once a minute, until Close.
func (j *Journal) keepKnown() {
	ctx, cancel := j.untilClosed(time.Minute)
	_ = j.readKnown(ctx) // whoever needs them will be told why they are missing
	cancel()
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for saved := uint64(0); ; {
		select {
		case <-tick.C:
		case <-j.closed:
			return
		}
		minutes, upTo := j.known.all()
		if upTo <= saved {
			continue
		}
		if err := j.saveKnown(minutes, upTo); err != nil {
			j.log.Warn().Err(err).Msg("failed to save the deduplication index; after a restart, the first event will wait while it is rebuilt from the log")
		}
		saved = upTo
	}
}

func (j *Journal) saveKnown(minutes []minute, upTo uint64) error {
	return j.dir.Replace(idsFile, func(w io.Writer) error {
		out := gob.NewEncoder(w)
		err := out.Encode(idsHead{j.epoch, upTo})
		for _, m := range minutes {
			err = errors.Join(err, out.Encode(m))
		}
		return err
	})
}

// loadKnown reads the file, and returns up to which event there are all ids; 0: it has none of this log, which ends with that event.
func (j *Journal) loadKnown(now time.Time, end uint64) uint64 {
	minutes, upTo, err := readIDs(filepath.Join(j.dir.Path, idsFile), j.epoch, end)
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			j.log.Warn().Err(err).Msg("cannot use the saved deduplication index; rebuilding it from the log")
		}
		return 0
	}
	j.known.mu.Lock()
	defer j.known.mu.Unlock()
	for i := range minutes {
		minutes[i].Begun = now.Add(-max(now.Sub(minutes[i].Begun), 0))
	}
	j.known.minutes = append(minutes, j.known.minutes...)
	return upTo
}

func readIDs(name, epoch string, end uint64) (minutes []minute, upTo uint64, err error) {
	f, err := os.Open(name) // #nosec G304 -- in the log's own directory
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = f.Close() }()
	in := gob.NewDecoder(f)
	var head idsHead
	if err := in.Decode(&head); err != nil {
		return nil, 0, err
	}
	if head.Epoch != epoch || head.UpTo > end {
		return nil, 0, fmt.Errorf("%w: the file belongs to a log with epoch %s and at least %d events, but this log has epoch %s and %d events", ErrForeign, head.Epoch, head.UpTo, epoch, end)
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
