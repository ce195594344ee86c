package eventlog

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ReusedIDError means that an event was not stored, because a recent event on its channel has the same ID and other contents.
type ReusedIDError struct{ ID, Channel string }

func (e *ReusedIDError) Error() string {
	return fmt.Sprintf("a different event with the id %s was published on %s in the last ten minutes", e.ID, e.Channel)
}

// checkDuplicate returns a *ReusedIDError if the log has taken an event for a duplicate of a different one.
func (el *EventStore) checkDuplicate(ctx context.Context, ev *event.Event, at stream.Ack) error {
	if !at.Duplicate || !ev.UniqueID {
		return nil
	}
	switch original, err := el.EventAt(ctx, at.Seq); {
	case errors.Is(err, stream.ErrNotFound): // a retry must not bring back an erased event
		return nil
	case err != nil:
		return err
	case original.Submission() != ev.Submission():
		return &ReusedIDError{ID: ev.ID, Channel: ev.Channel}
	}
	return nil
}

// checkCopies checks the first of some copies whose ID is taken, so that an event that will be refused reaches no other channel.
func (el *EventStore) checkCopies(ctx context.Context, copies []encodedEvent) error {
	for _, e := range copies {
		if e.UniqueID && el.isTaken(ctx, e) {
			_, err := el.writeEvent(ctx, e, false)
			return err
		}
	}
	return nil
}

// isTaken reports whether the log is known to take an event for a duplicate. It stores nothing.
func (el *EventStore) isTaken(ctx context.Context, e encodedEvent) bool {
	if el.cfg.Jet.Alone {
		seq, _ := el.cfg.Follower.Lookup(ctx, e.DedupKey()) // the write reports the error
		return seq > 0
	}
	// JetStream cannot look up an ID. It rejects this batch in any case, but checks the ID before the expected sequence.
	probe := stream.NewMessage(el.cfg.Shards.EventSubject(e.Channel), e.DedupKey(), e.data)
	probe.Header.Set(jetstream.ExpectedLastSeqHeader, strconv.Itoa(math.MaxInt))
	_, err := el.cfg.Conns.WriteBatch(ctx, []*nats.Msg{probe})
	return logerr.HasCode(err, codeBatchDuplicate)
}
