package actors

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// healthPrefix, followed by an integration's ID, is the key of its health in the "seen" bucket. The value is the
// health at the last state change. Healthy integrations have no entry.
const healthPrefix = "health."

// storeHealth stores an integration's health in the log for its next actor.
func (s *System) storeHealth(ctx context.Context, h *event.Health) error {
	bucket, err := s.cfg.Journal.KV(ctx, "seen")
	if err != nil {
		return err
	}
	if h.State == event.Healthy {
		return bucket.Delete(ctx, healthPrefix+h.Integration)
	}
	data, err := json.Marshal(h)
	if err == nil {
		_, err = bucket.Put(ctx, healthPrefix+h.Integration, data)
	}
	return err
}

// storedHealth returns the stored health of an integration, or nil if there is none or it cannot be decoded.
func (s *System) storedHealth(ctx context.Context, id string) (*event.Health, error) {
	bucket, err := s.cfg.Journal.KV(ctx, "seen")
	if err != nil {
		return nil, err
	}
	v, err := bucket.Get(ctx, healthPrefix+id)
	if errors.Is(err, journal.ErrNotFound) {
		return nil, nil
	}
	return readHealth(v.Data), err
}

func readHealth(data []byte) *event.Health {
	if data == nil {
		return nil
	}
	h := new(event.Health)
	if json.Unmarshal(data, h) != nil {
		return nil
	}
	return h
}

// restoreHealth restores the health that the integration's previous actor stored. If the vendor was down, it stays down
// until a probe succeeds. That probe is due immediately.
func (in *integration) restoreHealth(last *event.Health) {
	if last == nil {
		return
	}
	now := in.sys.cfg.Now()
	switch last.State {
	case event.Open:
		in.breaker.Ask(now)
		in.rate.Add(now, false)
	case event.Degraded:
		if !last.LastErrorAt.IsZero() {
			if in.breaker.Failure(last.LastErrorAt, false) {
				in.breaker.Reset() // the breaker was closed, and there may be no pending delivery to close it again
			}
			in.rate.Add(last.LastErrorAt, false) // keeps the integration degraded for a few minutes
		}
		if p := last.LastProbe; p != nil && !p.OK {
			in.lastProbe = p
		}
	}
	in.lastError, in.lastErrorAt = last.LastError, last.LastErrorAt
	in.state = last.State // so that announce reports a change from this state
	if state, _ := in.stateNow(); state == last.State {
		in.since = last.Since
	}
}

// replyHealth calls answer with the integration's health, as soon as the previous actor's state has been restored.
func (in *integration) replyHealth(answer func(event.Health)) {
	in.onceReady(func() { answer(in.health()) })
}
