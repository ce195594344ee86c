package jsclient

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A response has at most scanMessages messages, and about scanBytes.
const (
	scanMessages = 4000
	scanBytes    = 8 << 20
)

// ReaderQueue is the length of a synchronous subscription's queue on the connection of Client.Reader. It has room for
// a whole response. Each request allocates such a queue, and NATS's default length would take 512 KiB.
const ReaderQueue = scanMessages + 64

// Scan calls fn for up to limit messages of a subject with a sequence above after, in ascending order. Up to
// that limit, it includes every message that was stored before the call. It may also include messages that were just
// deleted or replaced, and those count toward the limit.
func (c *Client) Scan(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) error {
	if !c.Replicated() {
		_, _, err := c.ScanReplica(ctx, name, subject, after, limit, fn)
		return err
	}
	end := time.Now().Add(c.Patience)
	for pause := MinLag; ; pause = min(2*pause, maxLag) {
		// Ask again in each round, because the newest message may have been deleted.
		newest, err := c.Newest(ctx, name, subject)
		if err != nil || newest <= after {
			return err
		}
		n, last, err := c.ScanReplica(ctx, name, subject, after, limit, fn)
		after, limit = max(after, last), limit-n
		if err != nil || limit == 0 || after >= newest {
			return err
		}
		if backoff.Sleep(ctx, pause); ctx.Err() != nil || time.Now().After(end) {
			return fmt.Errorf("%w: a replica of %s is lagging at sequence %d of %d", stream.ErrUnavailable, name, after, newest)
		}
	}
}

// The first and the longest pause while waiting for a lagging replica.
const (
	MinLag = 2 * time.Millisecond
	maxLag = 250 * time.Millisecond
)

// ScanReplica is like Scan, but accepts the result of a lagging replica. It returns the number of messages and the
// last sequence.
func (c *Client) ScanReplica(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) (n int, last uint64, err error) {
	for n < limit {
		some, end, err := c.Page(ctx, name, subject, after, limit-n, fn)
		n, last = n+some, max(last, end.Seq)
		if err != nil || end.Pending == 0 {
			return n, last, err
		}
		after = end.Seq
	}
	return n, last, nil
}

// singleReads is how many messages ScanLeader requests one by one before it creates a consumer. Most scans find fewer,
// and a consumer costs the servers as much as about eight such requests.
const singleReads = 4

// ScanLeader is like Scan, but reads from the leader. Use it for pending work: a lagging replica may still have
// deleted messages, and their work must not be repeated.
func (c *Client) ScanLeader(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) error {
	if !c.Replicated() {
		return c.Scan(ctx, name, subject, after, limit, fn)
	}
	for range min(limit, singleReads) {
		m, err := c.Find(ctx, name, Next(subject, after+1))
		if err != nil || m.Seq == 0 {
			return err
		}
		fn(&jetstream.RawStreamMsg{Subject: m.Subject, Sequence: m.Seq, Data: m.Data})
		after = m.Seq
		limit--
	}
	if limit == 0 {
		return nil
	}
	var msgs []*jetstream.RawStreamMsg
	err := c.Retrier.Read(ctx, Timeout, func(ctx context.Context) (err error) {
		msgs, err = c.leaderPage(ctx, name, subject, after, limit)
		return err
	})
	for _, m := range msgs {
		fn(m)
	}
	return err
}

// leaderPage reads up to limit messages through a consumer. The consumer stops at limit because it waits for
// acknowledgements, which are never sent.
func (c *Client) leaderPage(ctx context.Context, name, subject string, after uint64, limit int) (page []*jetstream.RawStreamMsg, err error) {
	msgs := make(chan *nats.Msg, limit+16) // room for the page and for control messages
	resumed, elected := c.Resumed.Wait(), c.Elected.Wait()
	policy := From(after + 1)
	policy["ack_policy"], policy["max_ack_pending"], policy["inactive_threshold"] = "explicit", limit, time.Second
	consumer, err := c.Consume(ctx, name, subject, policy, msgs)
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	for len(page) < limit && consumer.Delivered < consumer.Pending {
		select {
		case m := <-msgs:
			switch {
			case IsFlowControl(m):
				_ = m.Respond(nil) // the channel has room for the whole page
			case consumer.Take(m):
				page = append(page, &jetstream.RawStreamMsg{Subject: m.Subject, Sequence: consumer.Passed, Data: m.Data})
			case consumer.Over:
				return nil, fmt.Errorf("%w: a message of %s was lost in transit", stream.ErrUnavailable, name)
			default:
				return page, nil // a heartbeat: the remaining messages were deleted after they were counted
			}
		case <-resumed:
			return nil, fmt.Errorf("%w: the connection was lost", stream.ErrUnavailable)
		case <-elected:
			return nil, fmt.Errorf("%w: its leader changed", stream.ErrUnavailable)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return page, nil
}

// Position is the end of a page: its last sequence, and the number of matching messages that follow.
type Position struct{ Seq, Pending uint64 }

// Page makes one request of a scan, and retries while the log is unavailable. It returns the last sequence read
// and the number of messages that follow.
func (c *Client) Page(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) (n int, last Position, err error) {
	err = c.Retrier.Read(ctx, Timeout, func(ctx context.Context) error {
		some, end, err := c.pageOnce(ctx, name, subject, max(after, last.Seq), limit-n, fn) // a retry continues after what fn has
		if some > 0 || err == nil {
			n, last = n+some, Position{Seq: max(last.Seq, end.Seq), Pending: end.Pending}
		}
		if some > 0 && n == limit {
			return nil
		}
		return err
	})
	if err == nil && name == c.Main {
		err = c.Sync(ctx, last.Seq)
	}
	return n, last, err
}

func (c *Client) pageOnce(ctx context.Context, name, subject string, after uint64, limit int, fn func(*jetstream.RawStreamMsg)) (n int, last Position, err error) {
	msgs, err := jetstreamext.GetBatch(ctx, c.Reader, name, min(limit, scanMessages),
		jetstreamext.GetBatchSeq(after+1), jetstreamext.GetBatchSubject(subject), jetstreamext.GetBatchMaxBytes(scanBytes))
	if err != nil {
		return 0, last, err
	}
	for m, err := range msgs {
		if errors.Is(err, jetstreamext.ErrNoMessages) {
			return n, Position{Seq: last.Seq}, nil
		}
		if err != nil {
			return n, last, err
		}
		n++
		last.Seq = m.Sequence
		if last.Pending, err = strconv.ParseUint(m.Header.Get("Nats-Num-Pending"), 10, 64); err != nil {
			return n, last, err
		}
		fn(m)
	}
	if n == 0 { // neither a message nor a "no messages" status arrived
		return 0, last, errors.Join(stream.ErrUnavailable, ctx.Err())
	}
	return n, last, nil
}
