package live

import (
	"time"

	"github.com/wedsync/wedsync/analytics"
)

// Counts tallies delivery outcomes and attempts.
type Counts struct {
	analytics.Tally
	Attempts uint64 `json:"attempts"` // calls to the vendor
	Failed   uint64 `json:"failed"`   // calls that did not deliver
}

// Success returns the share of deliveries that succeeded, compared with its objective.
func (c *Counts) Success() analytics.SLI {
	return analytics.NewSLI(analytics.ForSuccess, c.Tally)
}

// Latency returns the share of deliveries that succeeded on time, compared with its objective.
func (c *Counts) Latency() analytics.SLI {
	return analytics.NewSLI(analytics.ForLatency, c.Tally)
}

func (c *Counts) add(o *Counts) {
	c.Add(o.Tally)
	c.Attempts += o.Attempts
	c.Failed += o.Failed
}

// Figures is the counts and latencies of one key over a period.
type Figures struct {
	Counts
	Latencies Latencies `json:"latencies,omitempty"` // successful deliveries only
}

// Quantiles returns the given latency percentiles of successful deliveries. It returns zeros if the histogram
// is empty or invalid.
func (f *Figures) Quantiles(percents ...float64) []time.Duration {
	var h histogram
	if h.add(f.Latencies) != nil || len(f.Latencies) == 0 {
		return make([]time.Duration, len(percents))
	}
	return h.quantiles(percents...)
}
