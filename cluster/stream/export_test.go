package stream

import (
	"context"
	"time"
)

// ParseAck is parseAck.
var ParseAck = parseAck

// MaxUnderway is how many messages a publisher has under way at most.
const MaxUnderway = maxUnderway

// GiveUp gives up the calls sent before a time, as is done with those that are overdue.
func (p *Publisher) GiveUp(before time.Time) { p.expire(before) }

// Put publishes a message without a meaning.
func (p *Publisher) Put(ctx context.Context, subject, id string) (Ack, error) {
	return p.Publish(ctx, subject, id, []byte("{}"))
}
