package load

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/checker"
)

// Held reports whether the success objective was met.
func (rep *Report) Held() bool { return rep.Deliveries.Success >= model.SuccessObjective }

// percent formats a fraction, rounding down so that only a perfect result shows as 100 %.
func percent(share float64) string {
	return fmt.Sprintf("%.3f %%", math.Floor(1e5*share+1e-6)/1e3)
}

// Punctual reports whether the latency objective was met.
func (rep *Report) Punctual() bool { return rep.Deliveries.inTime() >= model.LatencyObjective }

// inTime returns the share of the deliveries that arrived within the latency objective's limit.
func (d Deliveries) inTime() float64 { return shareOf(d.InTime, d.Due) }

// shareOf returns 0 if there are no samples, so that no objective is met without evidence.
func shareOf(part, all int) float64 {
	if all == 0 {
		return 0
	}
	return float64(part) / float64(all)
}

// Summary returns the headline: whether this machine was the limit, whether the two objectives were met, and what they leave out.
func (rep *Report) Summary() string {
	if rep.Surge != nil {
		return rep.Surge.Summary()
	}
	d, p := rep.Deliveries, cmp.Or(rep.Publishes, &checker.Report{})
	success, latency := "was missed", "was missed"
	switch {
	case rep.Held():
		success = "was met"
	case p.Pending > 0 && float64(d.Delivered+p.Pending) >= model.SuccessObjective*float64(d.Due):
		success = "is undecided"
	}
	if rep.Punctual() {
		latency = "was met"
	}
	text := fmt.Sprintf("The %g %% objective %s: %s of %d deliveries arrived. The objective of %g %% within %.0f s %s: %s arrived in time.",
		100*model.SuccessObjective, success, percent(d.Success), d.Due,
		100*model.LatencyObjective, model.LatencyLimit.Seconds(), latency, percent(d.inTime()))
	if d.Due == 0 {
		text = "The objectives were not tested, because no delivery was due."
	}
	if d.Healthy > 0 && d.Healthy < d.Due {
		text += fmt.Sprintf(" Of the %d whose vendor was healthy and not rate limited, %s arrived in time.", d.Healthy, percent(shareOf(d.HealthyInTime, d.Healthy)))
	}
	if rep.Recorded {
		text += " These are the deliveries that the nodes have recorded for your mappings; their order and their values were not checked."
	}
	if p.Pending > 0 {
		text += " " + rep.stillPending() + "."
	}
	all := p.Accepted + p.Refused + p.Failed + p.Unanswered
	if p.Unanswered > 0 {
		text += fmt.Sprintf(" %d of %d publishes got no response.", p.Unanswered, all)
	}
	if p.Refused+p.Failed > 0 {
		text += fmt.Sprintf(" %d of %d publishes got an error.", p.Refused+p.Failed, all)
	}
	return rep.machineLimit() + text
}

func (rep *Report) stillPending() string {
	return fmt.Sprintf("%d still pending; increase `settle`", rep.Publishes.Pending)
}

// How describes the failures that the nodes had to handle.
func (rep *Report) How() string {
	if rep.Surge != nil {
		return rep.Surge.Details()
	}
	var open, waiting, longest float64
	for i := range rep.Series.Seconds {
		var o, w float64
		for _, v := range rep.Series.Vendors {
			o, w = o+v.Open[i], w+v.Waiting[i]
		}
		open, waiting = max(open, o), max(waiting, w)
	}
	for _, q := range rep.Vendors {
		longest = max(longest, q.Max)
	}
	said := []string{fmt.Sprintf("%d of %d vendor calls failed. At the peak, %.0f circuit breakers were open and %.0f deliveries were pending. The slowest successful delivery took %.1f s.",
		rep.Deliveries.Refused, rep.Deliveries.Calls, open, waiting, longest/1000)}
	if len(rep.Causes) > 0 {
		said = append(said, "Deliveries were late or missing: "+rep.whyLate()+".")
	}
	if p := rep.Publishes; p.Superseded+p.Corrected > 0 {
		said = append(said, fmt.Sprintf("%d outdated deliveries were skipped, and %d values were corrected.", p.Superseded, p.Corrected))
	}
	if n := rep.Publishes.Combined; n > 0 {
		said = append(said, fmt.Sprintf("%d changes reached people together with others.", n))
	}
	if rep.onlyEdits {
		said = append(said, "Messages about the planners' edits are not checked for order, duplicates or stale values.")
	}
	if c := rep.Confirm; c.Count > 0 {
		said = append(said, fmt.Sprintf("Suppliers confirmed %d mails, with a p99 of %.0f ms.", c.Count, c.P99))
	}
	for _, death := range rep.Deaths {
		back := fmt.Sprintf("all reconnected within %.1f s", death.Back)
		if death.Back < 0 {
			back = "some never reconnected"
		}
		said = append(said, fmt.Sprintf("%d clients were disconnected from %s, and %s.", death.Clients, death.Node, back))
	}
	return strings.Join(said, " ")
}

// Missed lists the thresholds that were not met. It returns "" if all were met.
func (rep *Report) Missed() string {
	var missed []string
	for _, v := range rep.Verdicts {
		if !v.Met {
			missed = append(missed, fmt.Sprintf("%s (%s, wanted %s)", v.What, v.Got, v.Want))
		}
	}
	return strings.Join(missed, "; ")
}
