package load

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// Tally is the number of times that something happened.
type Tally struct {
	What  string `json:"what"`
	Count int    `json:"count"`
}

// tallies returns the counts, highest first.
func tallies(counts map[string]int) (all []Tally) {
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, Tally{what, counts[what]})
	}
	slices.SortStableFunc(all, func(a, b Tally) int { return cmp.Compare(b.Count, a.Count) })
	return all
}

// wait is the time that one delivery took, and what happened meanwhile.
type wait struct {
	vendor   string
	limits   event.Limits
	from, to time.Duration // since the start of the run
	calls    []call        // all calls to its integration, or to the account that it shares
	shared   bool
}

// causes counts the deliveries that were late or did not arrive, by their most likely cause. It also counts the
// deliveries to healthy vendors in the report.
func (t *ledger) causes(rep *Report) []Tally {
	calls, counts := map[string][]call{}, map[string]int{}
	for _, c := range t.calls {
		calls[c.account()] = append(calls[c.account()], c)
	}
	own := map[string]event.Limits{}
	for _, in := range t.plan.profile.setup.Integrations {
		own[in.ID] = in.Limits
	}
	for _, d := range t.deliveries {
		if !d.needed() {
			continue
		}
		w := wait{d.vendor, t.plan.profile.limitsOf(d.vendor), d.of.at, cmp.Or(d.arrived, t.ended).Sub(t.begun), calls[d.account()], d.of.edit != nil}
		w.limits = own[d.integration].Or(w.limits)
		if w.shared { // a vendor's default rate does not apply to a whole account
			w.limits = event.Limits{PerSecond: t.plan.profile.Vendors[d.vendor].PerSecond}
		}
		var cause string
		switch {
		case t.inTime(d):
		case d.delivered(), d.pending:
			cause = w.cause(t.begun, rep)
		case d.dead():
			cause = "they were dead-lettered at " + d.vendor + " with " + d.why
		default:
			cause = "they were lost"
		}
		if cause != "" {
			counts[cause]++
		}
		if !w.meetsFault(rep.Faults) && !strings.Contains(cause, rateLimit) {
			if rep.Deliveries.Healthy++; cause == "" {
				rep.Deliveries.HealthyInTime++
			}
		}
	}
	return tallies(counts)
}

// account identifies the connection and the limits that a delivery uses.
func (d *delivery) account() string {
	if d.of.edit != nil {
		return d.vendor
	}
	return d.integration
}

// rateLimit is in every cause that blames a rate limit.
const rateLimit = "rate limit"

// meetsFault reports whether the delivery's vendor had a fault while the delivery could still arrive in time.
func (w wait) meetsFault(faults []Span) bool {
	return slices.ContainsFunc(faults, func(f Span) bool {
		return strings.HasPrefix(f.What, w.vendor+" ") && f.To >= w.from.Seconds() && f.From <= min(w.to, w.from+model.LatencyLimit).Seconds()
	})
}

// limitsOf returns the rate limits of a vendor's integrations.
func (p *Profile) limitsOf(vendor string) (limits event.Limits) {
	if a, err := adapter.Lookup(vendor); err == nil {
		limits = a.Describe().Limits
	}
	limits.PerSecond = cmp.Or(p.Vendors[vendor].PerSecond, limits.PerSecond)
	limits.PerRecipient = cmp.Or(event.Duration(p.Vendors[vendor].PerRecipient), limits.PerRecipient)
	return limits
}

// nearLimit is the share of a rate limit or of the processors from which they count as fully used.
const nearLimit = 0.85

// A shared account always has some calls in progress, so they explain a wait only from these averages on.
const (
	busyMailConnections = 2 // of three by default; the simulator times only a part of each exchange
	slowCall            = 2 * time.Second
)

// cause explains a wait. A stall comes first, because it also distorts the calls. The integration's own calls are better
// evidence than the state of the nodes.
func (w wait) cause(begun time.Time, rep *Report) string {
	if what, length := rep.stallBetween(w.from, w.to); length > (w.to-w.from)/3 {
		return what
	}
	var made, throttled, failed int
	var inCalls time.Duration
	for _, c := range w.calls {
		from, to := max(w.from, c.at.Sub(begun)), min(w.to, c.ended.Sub(begun))
		switch {
		case to < from:
			continue
		case c.status == http.StatusTooManyRequests:
			throttled++
		case !c.taken:
			failed++
		}
		made, inCalls = made+1, inCalls+to-from
	}
	took, perRecipient := w.to-w.from, time.Duration(w.limits.PerRecipient)
	sharesMail := w.shared && w.vendor == "email"
	switch {
	case throttled > failed:
		return w.vendor + " answered with its " + rateLimit + " (429)"
	case w.limits.PerSecond > 0 && float64(made) >= nearLimit*w.limits.PerSecond*took.Seconds():
		return fmt.Sprintf("the %s for %s was reached (%g per second)", rateLimit, w.vendor, w.limits.PerSecond)
	case failed > 0:
		return "calls to " + w.vendor + " failed"
	case inCalls >= took/2 && (!w.shared || inCalls >= time.Duration(made)*slowCall):
		return w.vendor + " responded slowly"
	case sharesMail && inCalls >= busyMailConnections*took:
		return "the mail account's connections (delivery.mailConnections) were busy"
	case perRecipient > 0 && len(w.calls) > w.limits.RecipientBurst && float64(made) >= nearLimit*float64(took/perRecipient):
		return fmt.Sprintf("the %s for %s was reached (one message per recipient every %v)", rateLimit, w.vendor, perRecipient)
	case !sharesMail && rep.shareOfTime(w.from, w.to, rep.slotsFull) >= 0.5: // such mail queues for its few connections first
		return "the call slots (delivery.maxConcurrentWebhooks) were full"
	case rep.shareOfTime(w.from, w.to, rep.generatorFull) >= 0.5:
		return generatorBusy
	case rep.shareOfTime(w.from, w.to, rep.nodeFull) >= 0.5:
		return "a node's CPU was full"
	case rep.shareOfTime(w.from, w.to, rep.cpuFull) >= 0.5:
		return "the CPU was full"
	}
	return "of an unknown cause"
}

// shareOfTime returns the share of the samples between two times for which full is true.
func (rep *Report) shareOfTime(from, to time.Duration, full func(sample int) bool) float64 {
	first, _ := slices.BinarySearch(rep.Series.Seconds, from.Seconds())
	var samples, hits float64
	for i := first; i < len(rep.Series.Seconds) && rep.Series.Seconds[i] <= to.Seconds(); i++ {
		if samples++; full(i) {
			hits++
		}
	}
	return hits / max(samples, 1)
}

func (rep *Report) slotsFull(sample int) bool {
	for _, n := range rep.Series.Nodes {
		if sample < len(n.Queued) && n.Queued[sample] > 0 {
			return true
		}
	}
	return false
}

// cpuFull reports whether the machine that generates the load was full. It also runs the nodes of a local test.
func (rep *Report) cpuFull(sample int) bool {
	return sample < len(rep.Series.Machine) && rep.Series.Machine[sample] >= nearLimit*float64(rep.Processors)
}

// whyLate names the main causes of late and missing deliveries.
func (rep *Report) whyLate() string {
	var main []string
	for _, c := range rep.Causes[:min(3, len(rep.Causes))] {
		main = append(main, fmt.Sprintf("%d because %s", c.Count, c.What))
	}
	return strings.Join(main, ", ")
}

// whySlow says whether a stall or a full CPU can explain slow publishes or clients.
func (rep *Report) whySlow() string {
	if rep.Surge != nil {
		return "overloaded nodes slow their publishers"
	}
	lasts := time.Duration(rep.Lasts * float64(time.Second))
	if what, length := rep.stallBetween(0, lasts); length >= time.Second {
		return fmt.Sprintf("%s for %.1f s", what, length.Seconds())
	}
	if share := rep.shareOfTime(0, lasts, rep.cpuFull); share > 0 {
		return fmt.Sprintf("the CPU was full for %.0f %% of the run", max(1, 100*share))
	}
	return "the CPU of the machine that generated the load was not full; check the nodes' CPU and disks"
}
