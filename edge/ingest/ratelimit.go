package ingest

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/edge/problem"
)

const defaultPerSecond = 1000 // events per second from one API key or WebSocket user (setting http.publishRate); if exceeded: publish_limited

// rateLimiter limits each sender's events per second. It stops a runaway sender from starving the others. Rejected events do
// not count toward the limit.
type rateLimiter struct {
	perSecond int

	mu      sync.Mutex
	senders delivery.KeyedLimiter
}

func newRateLimiter(perSecond int) rateLimiter {
	return rateLimiter{perSecond: perSecond, senders: delivery.NewKeyedLimiter(time.Second/time.Duration(perSecond), perSecond)}
}

// take takes n events from the sender's allowance, either all or none.
func (p *rateLimiter) take(sender string, now time.Time, n int) *Reject {
	if sender == "" {
		return nil
	}
	p.mu.Lock()
	wait := p.senders.TakeAll(sender, now, n)
	p.mu.Unlock()
	if wait == 0 {
		return nil
	}
	rej := reject(problem.PublishLimited, "this sender exceeded its limit of %d events per second; retry in %v", p.perSecond, wait.Round(time.Millisecond))
	rej.RetryAfter = wait
	return rej
}

// Throttle counts events toward a sender's rate limit, for a caller that appends the results of [Ingest.Prepare]
// itself. It returns a [*Reject] if the sender must wait.
func (in *Ingest) Throttle(sender string, events int) error {
	if rej := in.rateLimiter.take(sender, in.cfg.Now(), events); rej != nil {
		in.metrics.refused(rej)
		return rej
	}
	return nil
}
