package live

import "time"

// PaceMinutes is the period for [Report.Pace]: the current minute and the previous one.
const PaceMinutes = 2

// Pace is the current throughput.
type Pace struct {
	Seconds             float64 `json:"seconds"` // length of the period: one to two minutes, or less after a start
	DeliveriesPerSecond float64 `json:"deliveriesPerSecond"`
	AttemptsPerSecond   float64 `json:"attemptsPerSecond"`
	Success             float64 `json:"success"` // share of finished deliveries that succeeded; 1 if none finished
}

// Pace computes the throughput. The report must be a fresh overall report for the last [PaceMinutes].
func (r *Report) Pace(now time.Time) Pace {
	p := Pace{Seconds: max(now.Sub(r.Since).Seconds(), 1), Success: 1}
	for _, row := range r.Rows {
		for i := range row.Minutes {
			m := &row.Minutes[i]
			p.DeliveriesPerSecond = float64(m.Total) / p.Seconds
			p.AttemptsPerSecond = float64(m.Attempts) / p.Seconds
			p.Success = m.Success().Rate
		}
	}
	return p
}
