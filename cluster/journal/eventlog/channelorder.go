package eventlog

import (
	"context"
	"slices"
	"sync"
)

// channelOrder lets the calls of AppendAll that share a channel write one after the other, in the order of their arrival.
// A call takes its place on all its channels at once. With a lock for each channel, later calls could pass it at every
// lock, and some would wait many times longer than most. The zero value is ready to use.
type channelOrder struct {
	mu   sync.Mutex
	last map[string]*appendTicket // by channel
}

// appendTicket is one call's place in a channelOrder.
type appendTicket struct {
	earlier []*appendTicket // the calls before it; nil once they have all ended
	ended   chan struct{}
}

// await waits until the earlier calls on the events' channels have ended. The caller must call end, even after an error.
func (o *channelOrder) await(ctx context.Context, events []encodedEvent) (end func(), err error) {
	turn := o.join(events)
	return func() { o.leave(turn, events) }, turn.wait(ctx)
}

func (o *channelOrder) join(events []encodedEvent) *appendTicket {
	turn := &appendTicket{ended: make(chan struct{})}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.last == nil {
		o.last = map[string]*appendTicket{}
	}
	for _, e := range events {
		turn.follow(o.last[e.Channel])
		o.last[e.Channel] = turn
	}
	return turn
}

func (o *channelOrder) leave(turn *appendTicket, events []encodedEvent) {
	close(turn.ended)
	if len(turn.earlier) > 0 { // it has given up, and the next call must wait for those instead
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, e := range events {
		if o.last[e.Channel] == turn {
			delete(o.last, e.Channel)
		}
	}
}

func (t *appendTicket) follow(others ...*appendTicket) {
	for _, other := range others {
		if other != nil && other != t && !slices.Contains(t.earlier, other) {
			t.earlier = append(t.earlier, other)
		}
	}
}

func (t *appendTicket) wait(ctx context.Context) error {
	for len(t.earlier) > 0 {
		first := t.earlier[0]
		select {
		case <-first.ended:
			t.earlier = t.earlier[1:]
			t.follow(first.earlier...)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	t.earlier = nil
	return ctx.Err()
}
