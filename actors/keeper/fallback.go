package keeper

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// While a wedding's shard moves, the callers run its commands themselves. Each then reads and writes the stored wedding, which
// costs many times more than in the actor.

const (
	// moveWait is how long work from a backlog waits for a wedding's next actor instead.
	moveWait = 10 * time.Second
	// movePause is the delay between its requests.
	movePause = 100 * time.Millisecond
)

type hurryKey struct{}

// Unhurried returns a context whose commands wait for a wedding's next actor, until hurry is closed.
func Unhurried(ctx context.Context, hurry <-chan struct{}) context.Context {
	return context.WithValue(ctx, hurryKey{}, hurry)
}

// askActor calls Ask. It repeats a request that is unhurried and patient until an actor replies.
func (s *Service) askActor(ctx context.Context, id string, r Request) (Result, error) {
	hurry, unhurried := ctx.Value(hurryKey{}).(<-chan struct{})
	for began := time.Now(); ; {
		result, err := s.Ask(ctx, id, r)
		moving := errors.Is(err, ErrNoActor) || errors.Is(err, ErrOutcomeUnknown)
		if !moving || !unhurried || !IsPatient(r) {
			return result, err
		}
		if waits.IsClosed(hurry) || time.Since(began) > moveWait || !backoff.Sleep(ctx, movePause) {
			return result, err
		}
	}
}

// fallbacks lets the patient commands that a node runs for one wedding share their writes, which would otherwise all conflict.
type fallbacks struct {
	mu   sync.Mutex
	last map[string]*fallbackBatch // by wedding
}

// fallbackBatch is run by the caller that has opened it, once the previous batch is done.
type fallbackBatch struct {
	requests []Request
	started  bool

	done    chan struct{}
	results []Result
	err     error
}

// runHere runs a request against the stored wedding.
func (s *Service) runHere(ctx context.Context, id string, r Request) (Result, error) {
	if !IsPatient(r) {
		return s.NewKeeper(id, 0).ProcessOne(ctx, r)
	}
	b, at, previous := s.fallbacks.join(id, r)
	if at == 0 {
		if previous != nil {
			_ = waits.Await(ctx, previous.done) // Process reports the error
		}
		b.results, b.err = s.NewKeeper(id, 0).Process(ctx, s.fallbacks.start(b))
		if b.err != nil && ctx.Err() != nil { // the other callers try again
			b.err = ErrOutcomeUnknown
		}
		s.fallbacks.finish(id, b)
	} else if err := waits.Await(ctx, b.done); err != nil {
		return Result{}, err
	}
	if b.err != nil {
		return Result{}, b.err
	}
	return b.results[at], nil
}

// join adds a request to the wedding's next batch, and returns its position there.
func (f *fallbacks) join(id string, r Request) (b *fallbackBatch, at int, previous *fallbackBatch) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b = f.last[id]
	if b == nil || b.started {
		previous, b = b, &fallbackBatch{done: make(chan struct{})}
		collect.Put(&f.last, id, b)
	}
	b.requests = append(b.requests, r)
	return b, len(b.requests) - 1, previous
}

func (f *fallbacks) start(b *fallbackBatch) []Request {
	f.mu.Lock()
	defer f.mu.Unlock()
	b.started = true
	return b.requests
}

func (f *fallbacks) finish(id string, b *fallbackBatch) {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(b.done)
	if f.last[id] == b {
		delete(f.last, id)
	}
}
