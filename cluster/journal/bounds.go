package journal

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Bounds returns the sequences of the oldest and newest stored event across all channels. In an empty log, first
// is last+1.
func (j *Journal) Bounds(ctx context.Context) (first, last uint64, err error) {
	return j.bounds(ctx, streamEvents)
}

// SettleRecords waits until the leader of the record stream has applied all earlier writes. A newly elected
// leader may briefly report fewer records. The barrier is an empty purge, which is replicated like any other
// write.
func (j *Journal) SettleRecords(ctx context.Context) error {
	if !j.replicated() {
		return nil
	}
	return j.fail("waiting for the leader of the record log", j.retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		return j.streams[streamRecords].Purge(ctx, jetstream.WithPurgeSequence(1))
	}))
}

// RecordBounds is like Bounds, for the record stream.
func (j *Journal) RecordBounds(ctx context.Context) (first, last uint64, err error) {
	return j.bounds(ctx, streamRecords)
}

func (j *Journal) bounds(ctx context.Context, name string) (first, last uint64, err error) {
	info, err := j.info(ctx, name)
	if err != nil {
		return 0, 0, j.fail("reading the bounds of "+name, err)
	}
	if info.State.Msgs == 0 { // a stream that was never written to reports 0 for both
		return info.State.LastSeq + 1, info.State.LastSeq, nil
	}
	return info.State.FirstSeq, info.State.LastSeq, nil
}

// since returns the sequence of a subject's first message at or after a time, or 0 if there is none.
func (j *Journal) since(ctx context.Context, name, subject string, at time.Time) (first uint64, err error) {
	err = j.retrier.Read(ctx, apiTimeout, func(ctx context.Context) error {
		found, err := jetstreamext.GetBatch(ctx, j.reader, name, 1, jetstreamext.GetBatchStartTime(at), jetstreamext.GetBatchSubject(subject))
		if err != nil {
			return err
		}
		for m, err := range found {
			if err != nil {
				return err
			}
			first = m.Sequence
		}
		return nil
	})
	if errors.Is(err, jetstreamext.ErrNoMessages) {
		return 0, nil
	}
	return first, err
}
