package journal

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
)

// message is what a stream holds at a sequence.
type message struct {
	seq     uint64
	subject string
	data    []byte
	event   *event.Event // nil if data has not been decoded
}

// cacheReader reads a shard's new events from memory, on a single node.
type cacheReader struct{ queue *standalone.Queue }

func (j *Journal) readCache(shard int) *cacheReader {
	return &cacheReader{j.follower.Cache.Open(shard)}
}

// next waits for the events after those that the shard has handed out, and returns between 1 and limit of them. It
// returns none if the cache does not reach back far enough, and the caller must then read the log.
func (r *cacheReader) next(ctx context.Context, s *Shard, limit int) (msgs []message, err error) {
	collect := func(e standalone.Event) { msgs = append(msgs, message{e.Seq, e.Subject, e.Data, e.Decoded}) }
	for {
		if err := cmp.Or(ctx.Err(), s.alive()); err != nil {
			return nil, err
		}
		changed := s.lease.Changed()
		if s.lease.Valid() {
			if complete := r.queue.Read(s.routed.from(), max(limit, 1), collect); !complete || len(msgs) > 0 {
				return msgs, nil
			}
		}
		select {
		case <-r.queue.Added():
		case <-changed:
		case <-ctx.Done():
		case <-s.life.Done():
		case <-s.j.closed:
		}
	}
}
