package surge

import (
	"fmt"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/latency"
)

// Result is the outcome of a surge. Times are in seconds.
type Result struct {
	Capacity float64 `json:"capacity"` // in changes per second
	Times    float64 `json:"times"`
	Lasts    float64 `json:"lasts"`

	Delivered   float64 `json:"delivered"` // the rate from the start of the surge until the recovery, relative to Capacity
	Recovered   bool    `json:"recovered"`
	Recovery    float64 `json:"recovery"` // from the end of the surge until the recovery, or else until the load ended
	PeakBacklog float64 `json:"peakBacklog"`

	Offered    int      `json:"offered"`
	OtherCalls int      `json:"otherCalls"` // such as corrections; they do not count as delivered
	Urgent     Urgent   `json:"urgent"`
	RefusalP99 float64  `json:"refusalP99"` // from the scheduled time to a refusal
	Samples    []Sample `json:"samples"`

	// Check counts publishes in changes, and violations in deliveries. Only a retryable response counts as refused.
	Check checker.Report `json:"-"`
	// Due counts the deliveries of accepted changes. Arrived and InTime are parts of it.
	Due, Arrived, InTime int             `json:"-"`
	Accept               latency.Samples `json:"-"` // from the scheduled time to a successful response
}

// Urgent describes the changes to today's weddings. A latency lasts from the scheduled time until the whole team has the change.
type Urgent struct {
	Count   int     `json:"count"`
	InTime  int     `json:"inTime"`  // within the latency objective
	Missing int     `json:"missing"` // refused, failed or not delivered; they have no latency
	P50     float64 `json:"p50"`
	P99     float64 `json:"p99"`
	Max     float64 `json:"max"`
}

// Share returns the fraction that arrived in time.
func (u Urgent) Share() float64 { return float64(u.InTime) / float64(max(1, u.Count)) }

func (u Urgent) String() string {
	text := fmt.Sprintf("%d of %d within 5 s", u.InTime, u.Count)
	if u.Missing < u.Count {
		text += fmt.Sprintf("; p50 %.2f s, p99 %.2f s, longest %.2f s", u.P50, u.P99, u.Max)
	}
	if u.Missing > 0 {
		text += fmt.Sprintf("; %d not accepted or not delivered", u.Missing)
	}
	return text
}

// summarize derives the figures from the samples.
func (r *Result) summarize() {
	busy := r.Samples
	if r.Recovered {
		busy = busy[:len(busy)-calmSamples+1]
	}
	var delivered, end float64
	for _, s := range busy {
		delivered += s.Delivered * (s.At - end)
		end = s.At
		r.PeakBacklog = max(r.PeakBacklog, s.Backlog)
	}
	if end > 0 {
		r.Delivered = delivered / end / r.Capacity
	}
	r.Recovery = max(0, end-r.Lasts)
}

// RecoveryText states the time to recover.
func (r *Result) RecoveryText() string {
	if r.Recovered {
		return fmt.Sprintf("recovered after %.0f s", r.Recovery)
	}
	return fmt.Sprintf("did not recover in %.0f s", r.Recovery)
}

// PublishText states the outcomes of the publishes.
func (r *Result) PublishText() string {
	text := fmt.Sprintf("%d accepted, %d failed, %d refused", r.Check.Accepted, r.Check.Failed, r.Check.Refused)
	if r.Check.Refused > 0 {
		text += fmt.Sprintf(" (p99 %.1f s)", r.RefusalP99)
	}
	return text
}

// Summary returns the headline.
func (r *Result) Summary() string {
	return fmt.Sprintf("The nodes were offered %g times their capacity of %.0f changes/s for %g s. They delivered %.2f of the capacity, and %s.",
		r.Times, r.Capacity, r.Lasts, r.Delivered, r.RecoveryText())
}

// Details returns the figures that Summary leaves out.
func (r *Result) Details() string {
	return fmt.Sprintf("The backlog peaked at %.0f changes. Publishes: %s. Urgent changes: %v.", r.PeakBacklog, r.PublishText(), r.Urgent)
}
