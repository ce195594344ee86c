package jsclient

import (
	"context"
	"fmt"
	"time"
)

// Since returns the sequence of a subject's first message at or after a time, or 0 if there is none. It reads from the leader.
func (c *Client) Since(ctx context.Context, name, subject string, at time.Time) (uint64, error) {
	from, err := c.positionAt(ctx, name, at)
	if err != nil {
		return 0, err
	}
	m, err := c.Find(ctx, name, Next(subject, from))
	return m.Seq, err
}

// positionAt returns a sequence that separates the messages before a time from the others.
//
// The server's own search can end too late. It bisects the blocks by the time of their last message, which is 0 for a block that
// has only deletions left (selectMsgBlockForStart in nats-server 2.15). positionAt therefore searches backward from the server's
// result, in growing steps. One step usually confirms it.
func (c *Client) positionAt(ctx context.Context, name string, at time.Time) (uint64, error) {
	first, last, err := c.Bounds(ctx, name)
	if err != nil {
		return 0, err
	}
	guess, err := c.Find(ctx, name, fmt.Sprintf(`"start_time":%q,"next_by_subj":">"`, at.UTC().Format(time.RFC3339Nano)))
	if err != nil {
		return 0, err
	}
	low, high := first, guess.Seq // the messages below low are too early, and those from high on are not
	if high == 0 {
		high = last + 1
	}
	for step := uint64(1); low < high; step = min(2*step, high) {
		probe := high - min(step, (high-low+1)/2)
		m, err := c.Find(ctx, name, Next(">", probe))
		if err != nil {
			return 0, err
		}
		if m.Seq > 0 && m.Time.Before(at) {
			low = m.Seq + 1
		} else {
			high = probe
		}
	}
	return low, nil
}
