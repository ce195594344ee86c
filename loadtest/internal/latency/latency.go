// Package latency computes the percentiles that the load tools report.
package latency

import (
	"math"
	"slices"
	"time"
)

// Samples are measured durations, in any order.
type Samples []time.Duration

// Percentile returns the pth percentile by the nearest rank, in whole microseconds. It sorts the samples, and returns 0 if
// there are none.
func (s Samples) Percentile(p float64) time.Duration {
	if len(s) == 0 {
		return 0
	}
	slices.Sort(s)
	return s[max(1, int(math.Round(p/100*float64(len(s)))))-1].Truncate(time.Microsecond)
}

// Milliseconds is like Percentile, in milliseconds.
func (s Samples) Milliseconds(p float64) float64 {
	return float64(s.Percentile(p).Microseconds()) / 1000
}
