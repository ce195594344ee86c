package shard

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/lease"
)

// earlyEvery is how often a shard without credit looks for urgent and light events.
const earlyEvery = 50 * time.Millisecond

// feed sends what pull reads from the log to the shard's actor, until the shard is handed over.
func (h *Handle) feed(ctx context.Context, pull func(context.Context) (message any, err error)) {
	for {
		message, err := pull(ctx)
		switch {
		case ctx.Err() != nil, errors.Is(err, lease.ErrLost):
			return
		case errors.Is(err, logerr.ErrTaken):
			h.Break()
			return
		case err == nil:
			h.cfg.Runtime.Send(h.pid, message)
		default:
			h.cfg.Runtime.Log.Warn().Err(err).Int("shard", h.Number).Msg("cannot read from the log; retrying")
			backoff.Sleep(ctx, time.Second)
		}
	}
}

// pullEvents reads as many events as the shard has credit for. Without credit, it reads only urgent and light ones.
func (h *Handle) pullEvents(ctx context.Context) (_ any, err error) {
	var m EventsPulled
	for len(m.Events) == 0 && err == nil {
		room := h.credit.room(h.cfg.Window.State().Full)
		m.Early = room == 0
		if m.Early {
			m.Events, err = h.pullEarly(ctx)
		} else {
			m.Events, err = h.queue.NextEvents(ctx, room)
		}
	}
	if len(m.Events) == 0 {
		return nil, err
	}
	h.credit.pulled(m)
	return m, nil
}

// pullEarly returns urgent and light events, or waits briefly if there are none.
func (h *Handle) pullEarly(ctx context.Context) ([]*shards.RoutedEvent, error) {
	room := h.credit.earlyRoom()
	events, err := h.queue.NextEarly(ctx, room, room-roomForUrgent, h.cfg.IsUrgent)
	if len(events) > 0 || err != nil {
		return events, err
	}
	select {
	case <-h.credit.freed:
	case <-time.After(earlyEvery):
	case <-ctx.Done():
	}
	return nil, ctx.Err()
}

func (h *Handle) pullQueued(ctx context.Context) (any, error) {
	entries, err := h.queue.NextQueued(ctx)
	return queuedPulled{entries}, err
}
