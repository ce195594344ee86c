package journal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	scanPage  = 1000    // maximum messages per request
	scanBytes = 8 * mib // approximate maximum bytes per response
)

// scan calls fn for up to limit messages of a subject with a sequence above after, in ascending order. Up to
// that limit, it includes every message that was stored before the call.
func (j *Journal) scan(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) error {
	if !j.replicated() {
		_, _, err := j.scanHere(ctx, name, subject, after, limit, fn)
		return err
	}
	end := time.Now().Add(j.cfg.Patience)
	for pause := minLag; ; pause = min(2*pause, maxLag) {
		// Ask again in each round, because the newest message may have been deleted.
		newest, err := j.newest(ctx, name, subject)
		if err != nil || newest <= after {
			return err
		}
		n, last, err := j.scanHere(ctx, name, subject, after, limit, fn)
		after, limit = max(after, last), limit-n
		if err != nil || limit == 0 || after >= newest {
			return err
		}
		if wait(ctx, pause); ctx.Err() != nil || time.Now().After(end) {
			return fmt.Errorf("%w: a replica of %s is lagging at sequence %d of %d", ErrUnavailable, name, after, newest)
		}
	}
}

// The first and the longest pause while waiting for a lagging replica.
const (
	minLag = 2 * time.Millisecond
	maxLag = 250 * time.Millisecond
)

// replicated reports whether streams have several replicas, so that a read may be served by a lagging one. It
// checks the stream, because an edge node's configuration does not say.
func (j *Journal) replicated() bool {
	s := j.streams[streamEvents] // nil while the log is being opened
	return s != nil && s.CachedInfo().Config.Replicas > 1
}

// scanHere is like scan, but accepts the result of a lagging replica. It returns the number of messages and the
// last sequence.
func (j *Journal) scanHere(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) (n int, last uint64, err error) {
	for n < limit {
		some, end, err := j.page(ctx, name, subject, after, limit-n, fn)
		n, last = n+some, max(last, end.seq)
		if err != nil || end.pending == 0 {
			return n, last, err
		}
		after = end.seq
	}
	return n, last, nil
}

// scanLeader is like scan, but reads from the leader. Use it for pending work: a lagging replica may still have
// deleted messages, and their work must not be repeated.
func (j *Journal) scanLeader(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) error {
	if !j.replicated() {
		return j.scan(ctx, name, subject, after, limit, fn)
	}
	var msgs []*nats.Msg
	err := j.retrier.Read(ctx, apiTimeout, func(ctx context.Context) (err error) {
		msgs, err = j.leaderPage(ctx, name, subject, after, limit)
		return err
	})
	for _, m := range msgs {
		seq, _ := sequences(m.Reply)
		fn(&jetstream.RawStreamMsg{Subject: m.Subject, Sequence: seq, Data: m.Data})
	}
	return err
}

// leaderPage reads up to limit messages through a consumer. The consumer stops at limit because it waits for
// acknowledgements, which are never sent.
func (j *Journal) leaderPage(ctx context.Context, name, subject string, after uint64, limit int) (page []*nats.Msg, err error) {
	msgs := make(chan *nats.Msg, limit+16) // room for the page and for control messages
	resumed, elected := j.resumed.Wait(), j.elected.Wait()
	policy := from(after + 1)
	policy["ack_policy"], policy["max_ack_pending"], policy["inactive_threshold"] = "explicit", limit, time.Second
	c, err := j.consume(ctx, name, subject, policy, func(inbox string) (*nats.Subscription, error) { return j.sub.ChanSubscribe(inbox, msgs) })
	if err != nil {
		return nil, err
	}
	defer c.close()
	for len(page) < limit && c.delivered < c.pending {
		select {
		case m := <-msgs:
			switch {
			case isFlowControl(m):
				_ = m.Respond(nil) // the channel has room for the whole page
			case c.take(m):
				page = append(page, m)
			case c.over:
				return nil, fmt.Errorf("%w: a message of %s was lost in transit", ErrUnavailable, name)
			default:
				return page, nil // a heartbeat: the remaining messages were deleted after they were counted
			}
		case <-resumed:
			return nil, fmt.Errorf("%w: the connection was lost", ErrUnavailable)
		case <-elected:
			return nil, fmt.Errorf("%w: its leader changed", ErrUnavailable)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return page, nil
}

type position struct{ seq, pending uint64 }

// page makes one request of a scan, and retries while the log is unavailable. It returns the last sequence read
// and the number of messages that follow.
func (j *Journal) page(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) (n int, last position, err error) {
	var begun error // an error after fn has received messages, which must not be retried
	err = j.retrier.Read(ctx, apiTimeout, func(ctx context.Context) (err error) {
		if n, last, err = j.pageOnce(ctx, name, subject, after, limit, fn); n > 0 {
			begun, err = err, nil
		}
		return err
	})
	return n, last, cmp.Or(err, begun)
}

func (j *Journal) pageOnce(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) (n int, last position, err error) {
	msgs, err := jetstreamext.GetBatch(ctx, j.reader, name, limit,
		jetstreamext.GetBatchSeq(after+1), jetstreamext.GetBatchSubject(subject), jetstreamext.GetBatchMaxBytes(scanBytes))
	if err != nil {
		return 0, last, err
	}
	for m, err := range msgs {
		if errors.Is(err, jetstreamext.ErrNoMessages) {
			return n, position{seq: last.seq}, nil
		}
		if err != nil {
			return n, last, err
		}
		n++
		last.seq = m.Sequence
		if last.pending, err = strconv.ParseUint(m.Header.Get("Nats-Num-Pending"), 10, 64); err != nil {
			return n, last, err
		}
		fn(m)
	}
	if n == 0 { // neither a message nor a "no messages" status arrived
		return 0, last, errors.Join(ErrUnavailable, ctx.Err())
	}
	return n, last, nil
}

// info returns the state of a stream, with the requested subjects. A dead leader never responds, but a live one
// can be slow if there are many subjects, so the timeout doubles after each attempt that times out.
func (j *Journal) info(ctx context.Context, name string, subjects ...jetstream.StreamInfoOpt) (info *jetstream.StreamInfo, err error) {
	within := stream.TryTimeout
	err = j.retrier.Read(ctx, apiTimeout, func(ctx context.Context) error {
		return stream.Bounded(ctx, within, func(ctx context.Context) (err error) {
			if info, err = j.streams[name].Info(ctx, subjects...); errors.Is(ctx.Err(), context.DeadlineExceeded) {
				within *= 2
			}
			return err
		})
	})
	return info, err
}

// count returns the number of messages that match subject, and the stream's first and last sequence.
func (j *Journal) count(ctx context.Context, name, subject string) (n, first, last uint64, err error) {
	info, err := j.info(ctx, name, jetstream.WithSubjectFilter(subject))
	if err != nil {
		return 0, 0, 0, err
	}
	for _, messages := range info.State.Subjects {
		n += messages
	}
	return n, info.State.FirstSeq, info.State.LastSeq, nil
}
