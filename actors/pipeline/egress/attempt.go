package egress

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/callhook"
	"github.com/wedsync/wedsync/actors/event"
)

// findingTimeout limits a failed call's wait for the check of its host.
const findingTimeout = 8 * time.Second

// errCutOff names no host, because the one in the fault may be another owner's.
var errCutOff = errors.New("cannot connect to vendors that other nodes reach")

// Origin describes the integration that makes an attempt.
type Origin struct {
	Owner  string // identifies its owner, or the integration if it has none
	Shared bool   // it sends through a shared account
}

// Attempt is one attempt of a delivery. Its calls must not overlap, but a request for a token may outlast it.
type Attempt struct {
	origin  Origin
	failure atomic.Pointer[failedCall] // set if the last call has got no response
}

type failedCall struct {
	host *host
	err  error
}

// Unanswered reports whether the network has failed the last call.
func (a *Attempt) Unanswered() bool { return a.failure.Load() != nil }

type attemptKey struct{}

// Begin starts an attempt. Do watches only the calls that use the returned context.
func (hc *HostChecker) Begin(ctx context.Context, origin Origin) (context.Context, *Attempt) {
	if !hc.Enabled() {
		return ctx, &Attempt{}
	}
	a := &Attempt{origin: origin}
	return context.WithValue(ctx, attemptKey{}, a), a
}

// Do makes a call. It never waits for a check.
func (hc *HostChecker) Do(ctx context.Context, request *event.Call) *event.Answer {
	a, watched := ctx.Value(attemptKey{}).(*Attempt)
	if !watched {
		return hc.cfg.Do(ctx, request)
	}
	a.failure.Store(nil)
	address := delivery.Address(request)
	if address == "" {
		return hc.cfg.Do(ctx, request)
	}
	h := hc.enter(address, a)
	answer := hc.perform(ctx, h, a, request)
	if answer.Status == 0 && isNetworkError(answer.Err) {
		a.failure.Store(&failedCall{h, answer.Err})
	}
	return answer
}

// Diagnose returns an error if an attempt's last call has failed because this node cannot connect to a host that another node
// reaches. It may wait several seconds for a check, so the caller must not hold a call slot.
func (hc *HostChecker) Diagnose(ctx context.Context, a *Attempt) error {
	failed := a.failure.Load()
	if failed == nil {
		return nil
	}
	if blocked := hc.explain(ctx, failed.host, failed.err); blocked != nil {
		return fmt.Errorf("the node %s %w", hc.cfg.Node, blocked)
	}
	return nil
}

// enter adds a call to its host.
func (hc *HostChecker) enter(address string, a *Attempt) *host {
	hc.mu.Lock()
	defer hc.mu.Unlock()
	h := hc.hosts[address]
	if h == nil {
		h = &host{address: address, calls: map[*Attempt]time.Time{}}
		hc.hosts[address] = h
	}
	h.add(a)
	if h.strikes > 0 {
		hc.judge() // the call may be another owner's
	}
	return h
}

// perform makes a call, and then removes it from its host.
func (hc *HostChecker) perform(ctx context.Context, h *host, a *Attempt, request *event.Call) (answer *event.Answer) {
	defer func() {
		hc.mu.Lock()
		defer hc.mu.Unlock()
		delete(h.calls, a)
		h.called = time.Now()
		if answer == nil || answer.Status == 0 {
			return
		}
		h.responded = h.called
		if h.strikes > 0 {
			h.strikes = 0
			hc.judge()
		}
	}()
	return hc.cfg.Do(ctx, request)
}

// explain returns an error if a call has failed because its host is blocked. It waits for a check, unless a recent one applies.
func (hc *HostChecker) explain(ctx context.Context, h *host, failure error) error {
	hc.mu.Lock()
	defer hc.mu.Unlock()
	outdated := time.Since(h.checked) >= findingLasts || h.reachable && isDialError(failure)
	if h.blocked != nil || !outdated {
		return h.blocked
	}
	checked := h.requestCheck()
	hc.mu.Unlock()
	select {
	case <-checked:
	case <-ctx.Done():
	case <-time.After(findingTimeout):
	}
	hc.mu.Lock()
	if h.wanted == checked && hc.Fault() != nil { // too many hosts are waiting for their checks
		return errCutOff
	}
	return h.blocked
}

func isNetworkError(err error) bool {
	reason := delivery.Reason(err)
	network := reason == event.ReasonConnection || reason == event.ReasonTimeout || reason == delivery.ReasonDNS
	return network && !errors.Is(err, callhook.ErrWithheld)
}

func isDialError(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}
