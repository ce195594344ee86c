package stream

import (
	"context"
	"time"
)

// ParseAck is parseAck.
var ParseAck = parseAck

// MaxUnderway is the limit on a publisher's messages in flight.
const MaxUnderway = maxUnderway

// GiveUp fails the calls that were sent before a time, as if they had timed out.
func (p *Publisher) GiveUp(before time.Time) { p.expire(before) }

// Put publishes a placeholder message.
func (p *Publisher) Put(ctx context.Context, subject, id string) (Ack, error) {
	return p.Publish(ctx, subject, id, []byte("{}"))
}
