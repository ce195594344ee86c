package main

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// waitLimit is the delivery objective.
const waitLimit = 5 * time.Second

// bound limits the waits during a fault. With the zero value they are only reported.
type bound struct {
	longest  time.Duration // the limit of each wait
	recovery time.Duration // a wait may be longer if it ends this soon after the fault's start
}

var (
	inTime     = bound{longest: waitLimit}
	tenSeconds = bound{longest: 10 * time.Second}
)

func inTimeAfter(recovery time.Duration) bound { return bound{longest: waitLimit, recovery: recovery} }

// injection is one occurrence of a fault.
type injection struct {
	checker.Window
	bound bound
}

// limitsWaits reports whether the waits of a round with the given faults are judged. An external log has its own
// election times.
func (t topology) limitsWaits(faults []injection) bool {
	if t.external || t.alone() {
		return false
	}
	return !slices.ContainsFunc(faults, func(f injection) bool { return f.bound == bound{} })
}

// limitAt returns the limit of a wait that begins at the given time.
func limitAt(from time.Time, faults []injection) time.Duration {
	limit := waitLimit
	for _, f := range faults {
		if from.Add(waitLimit).After(f.From) && from.Before(f.To) {
			limit = max(limit, f.bound.longest, f.From.Add(f.bound.recovery).Sub(from))
		}
	}
	return limit
}
