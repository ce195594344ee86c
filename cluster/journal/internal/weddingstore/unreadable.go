package weddingstore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// errUnreadable means that the log has a message that it cannot return.
var errUnreadable = fmt.Errorf("%w: the wedding is stored but cannot be read, because %w", stream.ErrUnavailable, logerr.ErrDamaged)

// read returns the current message with a subject. JetStream reports a damaged message as not found, but still counts
// it, so read fails with ErrNotFound only if the count agrees.
func (s *Store) read(ctx context.Context, subject string) (body []byte, seq uint64, err error) {
	for range 3 { // the message may have been written between the two requests
		body, seq, err = s.readLast(ctx, subject)
		if !errors.Is(stream.KindOf(err), stream.ErrNotFound) {
			return body, seq, err
		}
		stored, failed := s.jet.Has(ctx, Records, subject)
		if failed != nil {
			return nil, 0, failed
		}
		if !stored {
			return nil, 0, err
		}
	}
	return nil, 0, errUnreadable
}

// Lost returns the sorted ids of the weddings that have an index entry but no record.
func Lost(ctx context.Context, s *Store) (lost []string, _ error) {
	var listed []string
	if err := s.jet.Scan(ctx, Index, IndexPrefix+"*", 0, 1<<62, func(m *jetstream.RawStreamMsg) {
		if id, _, err := decodeWedding(m.Data); err == nil { // a removal marker has no id
			listed = append(listed, id)
		}
	}); err != nil {
		return nil, s.jet.Fail("listing the weddings", err)
	}
	for _, id := range listed {
		stored, err := s.jet.Has(ctx, Records, RecordPrefix+weddingKey(id))
		if err != nil {
			return nil, s.fail("looking for", id, err)
		}
		if !stored {
			lost = append(lost, id)
		}
	}
	slices.Sort(lost)
	return lost, nil
}
