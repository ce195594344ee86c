package actors

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// healthPrefix and an integration's id are the key, in the bucket "seen", of its health when that changed last. Of one that
// is healthy there is none.
const healthPrefix = "health."

// keepHealth has the log keep how an integration is, for its next actor.
func (s *System) keepHealth(ctx context.Context, h *event.Health) error {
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

// keptHealth returns what is kept of an integration; nil: nothing is, or it cannot be read.
func (s *System) keptHealth(ctx context.Context, id string) (*event.Health, error) {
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

// keptHealths returns what is kept of all integrations, by id.
func (s *System) keptHealths(ctx context.Context) map[string]*event.Health {
	var stored []journal.Value
	bucket, err := s.cfg.Journal.KV(ctx, "seen")
	if err == nil {
		stored, err = bucket.List(ctx, healthPrefix+"*")
	}
	if err != nil && ctx.Err() == nil {
		s.log.Warn().Err(err).Msg("cannot read the last stored state of integrations; health reports omit it")
	}
	all := map[string]*event.Health{}
	for _, v := range stored {
		if h := readHealth(v.Data); h != nil {
			all[strings.TrimPrefix(v.Key, healthPrefix)] = h
		}
	}
	return all
}

func readHealth(data []byte) *event.Health {
	h := new(event.Health)
	if json.Unmarshal(data, h) != nil {
		return nil
	}
	return h
}

// recall goes on from how the integration was under its former actor: one whose vendor was down is still down until a
// probe succeeds, which is sent at once.
func (in *integration) recall(last *event.Health) {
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
				in.breaker.Reset() // it was closed, and nothing may wait that would close it
			}
			in.rate.Add(last.LastErrorAt, false) // which tells for some minutes
		}
		if p := last.LastProbe; p != nil && !p.OK {
			in.lastProbe = p
		}
	}
	in.lastError, in.lastErrorAt = last.LastError, last.LastErrorAt
	in.state = last.State // if it is another one now, that is told
	if state, _ := in.stateNow(); state == last.State {
		in.since = last.Since
	}
}

// tellHealth answers with the integration's health, as soon as it is known how it was under its former actor.
func (in *integration) tellHealth(answer func(event.Health)) {
	if !in.park.Known() {
		in.askers = append(in.askers, answer)
		return
	}
	answer(in.health())
}

// tellAskers answers those who asked before.
func (in *integration) tellAskers() {
	askers := in.askers
	in.askers = nil
	for _, answer := range askers {
		answer(in.health())
	}
}
