package tree

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// RestartPolicy controls how an actor is restarted after a panic. It replaces protoactor's strategies, whose backoff
// is linear and unbounded.
type RestartPolicy struct {
	Initial time.Duration // delay before the first restart; default 100 ms
	Max     time.Duration // maximum delay; default 30 s
	Budget  int           // restarts within Window before an integration is suspended; default 5
	Window  time.Duration // default 1 min
}

// WithDefaults returns the policy with each zero field set to its default.
func (p RestartPolicy) WithDefaults() RestartPolicy {
	p.Initial = cmp.Or(p.Initial, 100*time.Millisecond)
	p.Max = cmp.Or(p.Max, 30*time.Second)
	p.Budget = cmp.Or(p.Budget, 5)
	p.Window = cmp.Or(p.Window, time.Minute)
	return p
}

// wait returns the delay before restart number n, counting from 1. The delay doubles up to Max, and is then
// randomized within its upper half so that actors that failed together do not restart together. rnd is in [0, 1).
func (p RestartPolicy) wait(n int, rnd float64) time.Duration {
	d := p.Initial
	for i := 1; i < n && d < p.Max; i++ {
		d *= 2
	}
	d = min(d, p.Max)
	return d/2 + time.Duration(rnd*float64(d/2))
}

// failed counts a failure. It returns the delay before the restart and whether the restart budget is exhausted.
func (p RestartPolicy) failed(rs *actor.RestartStatistics) (wait time.Duration, spent bool) {
	if rs.NumberOfFailures(p.Window) == 0 {
		rs.Reset()
	}
	rs.Fail()
	n := rs.FailureCount()
	return p.wait(n, rand.Float64()), n > p.Budget
}
