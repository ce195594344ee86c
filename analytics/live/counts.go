package live

import (
	"time"

	"github.com/wedsync/wedsync/analytics/model"
)

// Counts tallies delivery outcomes and attempts.
type Counts struct {
	model.Tally
	Attempts uint64 `json:"attempts"` // calls to the vendor
	Failed   uint64 `json:"failed"`   // calls that did not deliver
	// LateFailures counts the messages that a vendor accepted and then reported as failed, at the time of the report.
	LateFailures uint64 `json:"lateFailures,omitempty"`
}

// Outcomes returns the tally in which each late failure replaces a success. Another node may have counted that success,
// so the caller first adds up the counts of all nodes.
func (c *Counts) Outcomes() model.Tally {
	t := c.Tally
	t.Delivered -= min(t.Delivered, c.LateFailures)
	t.InTime -= min(t.InTime, c.LateFailures)
	t.Dead += c.LateFailures
	t.Total = max(t.Total, t.Dead)
	return t
}

// Success returns the share of deliveries that succeeded, compared with its objective.
func (c *Counts) Success() model.SLI {
	return model.NewSLI(model.ForSuccess, c.Outcomes())
}

// Latency returns the share of deliveries that succeeded on time, compared with its objective.
func (c *Counts) Latency() model.SLI {
	return model.NewSLI(model.ForLatency, c.Outcomes())
}

func (c *Counts) add(o *Counts) {
	c.Add(o.Tally)
	c.Attempts += o.Attempts
	c.Failed += o.Failed
	c.LateFailures += o.LateFailures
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
