package circuits

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// The pace at which a node retries one agency's refused messages through an account.
const (
	retriesPerSecond = 1.0
	retryBurst       = 3
	retryShare       = 0.25 // of the account's own rate limit, at most
)

// pacer limits the retries of refused messages. The zero value is ready for use.
type pacer struct {
	mu       sync.Mutex
	limiters map[paceKey]*delivery.Limiter
}

type paceKey struct {
	account, agency string
	perSecond       float64
}

// TakeRetry counts the retry of a refused message, and returns 0 if it may start. Otherwise it returns how long to wait.
func (a Account) TakeRetry(agency string, now time.Time) (wait time.Duration) {
	a.withLimiter(agency, func(l *delivery.Limiter) { wait = l.Take(now) })
	return wait
}

// RetrySucceeded allows two more retries, so that a backlog drains quickly once its cause is gone.
func (a Account) RetrySucceeded(agency string) {
	a.withLimiter(agency, func(l *delivery.Limiter) {
		l.Return()
		l.Return()
	})
}

func (a Account) withLimiter(agency string, use func(*delivery.Limiter)) {
	if a.service == nil {
		return
	}
	key := paceKey{a.ID, agency, retriesPerSecond}
	if a.perSecond > 0 {
		key.perSecond = min(key.perSecond, retryShare*a.perSecond)
	}
	p := &a.service.pacer
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.limiters[key] == nil {
		collect.Put(&p.limiters, key, new(delivery.NewLimiter(key.perSecond, retryBurst)))
	}
	use(p.limiters[key])
}
