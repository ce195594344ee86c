package model

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// The objectives. They apply to all deliveries that are not excluded; see event.DeliveryRecord.Excluded and docs/measure/slo.md.
const (
	SuccessObjective = 0.995           // share that is delivered
	LatencyObjective = 0.99            // share that is delivered within LatencyLimit
	LatencyLimit     = 5 * time.Second // from accepting the event to the vendor's response
)

// Objective names one of the objectives.
type Objective string

// The objectives.
const (
	ForSuccess Objective = "success"
	ForLatency Objective = "latency"
)

// Tally counts deliveries. Each delivery counts once, with its last known outcome, at the time when it was due.
type Tally struct {
	Total     uint64 `json:"total"` // delivered and dead
	Delivered uint64 `json:"delivered"`
	Dead      uint64 `json:"dead"`
	InTime    uint64 `json:"inTime"`    // delivered within LatencyLimit
	Recovered uint64 `json:"recovered"` // part of Delivered: failed first, then delivered by a replay or a resend
	Excluded  uint64 `json:"excluded"`  // not in Total
	// Waiting counts pending deliveries that are already late. They affect only latency and are not in Total.
	Waiting uint64 `json:"waiting,omitempty"`
}

// Add adds the counts of more to t.
func (t *Tally) Add(more Tally) {
	t.Total += more.Total
	t.Delivered += more.Delivered
	t.Dead += more.Dead
	t.InTime += more.InTime
	t.Recovered += more.Recovered
	t.Excluded += more.Excluded
	t.Waiting += more.Waiting
}

// Bad returns the number of deliveries that miss an objective. A dead-lettered delivery misses both.
func (t Tally) Bad(o Objective) uint64 {
	if o == ForSuccess {
		return t.Total - t.Delivered
	}
	return t.Total - t.InTime + t.Waiting
}

// Of returns the number of deliveries that an objective applies to.
func (t Tally) Of(o Objective) uint64 {
	if o == ForSuccess {
		return t.Total
	}
	return t.Total + t.Waiting
}

// Goal returns the share of deliveries that must meet the objective.
func (o Objective) Goal() float64 {
	if o == ForSuccess {
		return SuccessObjective
	}
	return LatencyObjective
}

// Budget returns the error budget: the share of deliveries that may miss the objective.
func (o Objective) Budget() float64 {
	if o == ForSuccess {
		return 1 - SuccessObjective // a constant, so exact
	}
	return 1 - LatencyObjective
}

// SLI is a service level indicator: a measured rate compared with its objective.
type SLI struct {
	Rate       float64 `json:"rate"` // 1 if there are no deliveries
	Objective  float64 `json:"objective"`
	Met        bool    `json:"met"`
	BudgetLeft float64 `json:"budgetLeft"` // share of the error budget: 1 is unused, 0 is used up, negative is overspent
}

// NewSLI computes the rate of an objective, and what it leaves of the error budget.
func NewSLI(o Objective, t Tally) SLI {
	s := SLI{Rate: 1, Objective: o.Goal(), BudgetLeft: 1}
	if bad, of := t.Bad(o), t.Of(o); of > 0 {
		s.Rate = float64(of-bad) / float64(of)
		s.BudgetLeft = 1 - float64(bad)/(o.Budget()*float64(of))
	}
	s.Met = s.Rate >= s.Objective
	return s
}

// Severity is the urgency of a burn rate alert.
type Severity string

// The severities.
const (
	SeverityPage   Severity = "page"   // respond now
	SeverityTicket Severity = "ticket" // respond during working hours
)

// BurnPair is a burn rate threshold that must be reached in two windows. The long window shows that the problem
// is significant, and the short window shows that it is still happening.
type BurnPair struct {
	Short, Long time.Duration
	Threshold   float64
	Severity    Severity
}

// BurnPairs returns the window pairs, fastest first. They come from the Google SRE workbook, chapter 5, table 5-8:
// 2 % of a 30-day error budget in an hour, 5 % in six hours, and 10 % in three days.
func BurnPairs() []BurnPair {
	return []BurnPair{
		{5 * time.Minute, time.Hour, 14.4, SeverityPage},
		{30 * time.Minute, 6 * time.Hour, 6, SeverityPage},
		{6 * time.Hour, 72 * time.Hour, 1, SeverityTicket},
	}
}

// Burn holds an objective's burn rates for one of BurnPairs.
type Burn struct {
	Objective Objective  `json:"objective"`
	Severity  Severity   `json:"severity"`
	Threshold float64    `json:"threshold"`
	Short     BurnWindow `json:"short"`
	Long      BurnWindow `json:"long"`
	Burning   bool       `json:"burning"` // both rates have reached the threshold
}

// BurnWindow is the burn rate in a window that ends now. At rate 1, the error budget lasts exactly as long as
// the objective's period.
type BurnWindow struct {
	Window event.Duration `json:"window"`
	Total  uint64         `json:"total"`
	Bad    uint64         `json:"bad"`
	Rate   float64        `json:"rate"` // 0 if there are no deliveries
}

// NewBurns computes the burn rates of both objectives for all BurnPairs. in returns the tally for a window.
func NewBurns(in func(window time.Duration) Tally) []Burn {
	var all []Burn
	for _, o := range []Objective{ForSuccess, ForLatency} {
		for _, p := range BurnPairs() {
			all = append(all, NewBurn(o, p, in))
		}
	}
	return all
}

// NewBurn computes the burn rates of one objective for one pair of windows.
func NewBurn(o Objective, p BurnPair, in func(window time.Duration) Tally) Burn {
	b := Burn{
		Objective: o, Severity: p.Severity, Threshold: p.Threshold,
		Short: newBurnWindow(o, p.Short, in(p.Short)), Long: newBurnWindow(o, p.Long, in(p.Long)),
	}
	b.Burning = b.Short.Rate >= p.Threshold && b.Long.Rate >= p.Threshold
	return b
}

func newBurnWindow(o Objective, window time.Duration, t Tally) BurnWindow {
	b := BurnWindow{Window: event.Duration(window), Total: t.Of(o), Bad: t.Bad(o)}
	if b.Total > 0 {
		b.Rate = float64(b.Bad) / float64(b.Total) / o.Budget()
	}
	return b
}
