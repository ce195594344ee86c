package vendors

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// rateLimit simulates a vendor's limits on requests: one overall and one per recipient, both with bursts.
type rateLimit struct {
	all      *rate.Limiter
	every    time.Duration
	oneBurst int

	mu  sync.Mutex
	one map[string]*rate.Limiter
}

type allowance int

const (
	allowed allowance = iota
	tooMany
	tooManyForOne
)

// newRateLimit returns a rateLimit. If every is 0, there is no limit per recipient.
func newRateLimit(perSecond float64, burst int, every time.Duration, oneBurst int) *rateLimit {
	return &rateLimit{
		all: rate.NewLimiter(rate.Limit(perSecond), burst), every: every, oneBurst: oneBurst,
		one: map[string]*rate.Limiter{},
	}
}

func (p *rateLimit) allow(now time.Time, recipient string) allowance {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.all.AllowN(now, 1) {
		return tooMany
	}
	if p.every == 0 {
		return allowed
	}
	if p.one[recipient] == nil {
		p.one[recipient] = rate.NewLimiter(rate.Every(p.every), p.oneBurst)
	}
	if !p.one[recipient].AllowN(now, 1) {
		return tooManyForOne
	}
	return allowed
}
