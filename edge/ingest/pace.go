package ingest

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/edge/problem"
)

const defaultPerSecond = 1000

// pace bounds how many events each sender publishes a second, so that one that runs wild leaves the log to
// the others. What is refused counts for nothing.
type pace struct {
	perSecond int

	mu      sync.Mutex
	senders delivery.KeyedLimiter
}

func newPace(perSecond int) pace {
	return pace{perSecond: perSecond, senders: delivery.NewKeyedLimiter(time.Second/time.Duration(perSecond), perSecond)}
}

// take takes n events at once, all or none.
func (p *pace) take(sender string, now time.Time, n int) *Reject {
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
