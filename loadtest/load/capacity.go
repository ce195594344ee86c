package load

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/analytics/model"
)

// Capacity is the result of a search for the highest steady rate at which the objectives are met.
type Capacity struct {
	Rate      float64        `json:"rate"`      // in events a second; 0 if no rate held
	Limit     string         `json:"limit"`     // why the next higher rate did not hold; empty if all held
	Generator bool           `json:"generator"` // the limit was the load generator's, so Rate is only a lower bound
	Steps     []CapacityStep `json:"steps"`     // by rate
}

// CapacityStep is the result of one rate.
type CapacityStep struct {
	Rate     float64   `json:"rate"`
	InTime   float64   `json:"inTime"`          // the fraction that was delivered within the latency objective
	Delivery Quantiles `json:"delivery"`        // from the scheduled time to the vendor
	Limit    string    `json:"limit,omitempty"` // why the rate did not hold; empty if it held
}

const (
	precision   = 1.15 // the search ends when the rate that missed is within this factor of the one that held
	lowestShare = 8    // the search goes down to the profile's rate divided by this
)

// Steady returns the profile for [FindCapacity]: the same traffic and vendors, without the curve, storms and faults, and with the
// objectives as thresholds.
func (p *Profile) Steady() (*Profile, error) {
	if p.Surge != nil {
		return nil, fmt.Errorf("profile %s measures the capacity before its surge; run it without --capacity", p.Name)
	}
	if p.Rate <= 0 {
		return nil, fmt.Errorf("profile %s: rate is %v; set the rate at which the search for the capacity starts", p.Name, p.Rate)
	}
	steady := *p
	steady.Curve = nil
	steady.Storms = nil
	steady.Edges = nil
	steady.Thresholds = Thresholds{Success: model.SuccessObjective, InTime: model.LatencyObjective}
	steady.Vendors = map[string]Vendor{}
	for name, v := range p.Vendors {
		v.Faults = nil
		steady.Vendors[name] = v
	}
	return &steady, nil
}

// FindCapacity runs a profile from [Profile.Steady] at rising rates until the objectives are missed, and then narrows the gap. It returns
// the report of the highest rate that held, or else of the lowest that it tried, with [Report.Capacity]. If a step fails or ctx is
// cancelled, the report covers the steps that have finished, and is nil if there are none.
func FindCapacity(ctx context.Context, cfg Config) (*Report, error) {
	s := &search{first: cfg.Profile.Rate, highest: maxArrival / cfg.Profile.Lasts.Seconds()}
	profile := *cfg.Profile
	cfg.Profile = &profile
	for profile.Rate = s.first; profile.Rate > 0; profile.Rate = s.next() {
		fmt.Fprintf(cfg.Out, "step %d: %g events/s for %v\n", len(s.steps)+1, profile.Rate, profile.Lasts)
		if profile.setup.routes() && len(s.steps) > 0 { // its channels would still have the last step's events
			if err := cfg.Target.renew(ctx); err != nil {
				return s.report(false), err
			}
		}
		rep, err := runOnce(ctx, cfg, !profile.setup.routes())
		if rep != nil && ctx.Err() == nil {
			if rep.Deliveries.Due == 0 && rep.Publishes.NotAllowed == 0 {
				return s.report(false), fmt.Errorf("%g events/s for %v caused no deliveries; raise the rate or the duration, or change the mix", profile.Rate, profile.Lasts)
			}
			fmt.Fprintln(cfg.Out, s.add(profile.Rate, rep).outcome())
		}
		if err != nil || ctx.Err() != nil {
			return s.report(false), cmp.Or(err, ctx.Err())
		}
	}
	return s.report(true), nil
}

// search chooses the rates.
type search struct {
	first, highest float64
	steps          []CapacityStep
	held, missed   CapacityStep // the highest that held and the lowest that did not; zero if there is none
	shown          *Report
	violations     int // lost and reordered events, at any rate
}

// next returns the rate to try, or 0 if the search is over.
func (s *search) next() float64 {
	held, missed := s.held.Rate, s.missed.Rate
	switch {
	case missed == 0 && 2*held <= s.highest:
		return 2 * held
	case held == 0 && missed > s.first/lowestShare:
		return missed / 2
	case held > 0 && missed > precision*held:
		return (held + missed) / 2
	}
	return 0
}

func (s *search) add(rate float64, rep *Report) CapacityStep {
	step := CapacityStep{Rate: rate, InTime: rep.Deliveries.inTime(), Delivery: rep.delivery, Limit: rep.limit()}
	if step.Limit == "" || s.held.Rate == 0 {
		s.shown = rep
	}
	if step.Limit == "" {
		s.held = step
	} else {
		s.missed = step
	}
	s.steps = append(s.steps, step)
	s.violations += rep.Publishes.Lost + rep.Publishes.Reordered
	return step
}

// limit returns the main reason why a run missed the objectives, or "" if it met them and every publish was accepted.
func (rep *Report) limit() string {
	met := rep.Held() && rep.Punctual()
	switch {
	case !met && len(rep.Causes) > 0:
		return rep.Causes[0].What
	case !met || rep.Publishes.NotAllowed > 0:
		return fmt.Sprintf("%d publishes failed or took too long", rep.Publishes.NotAllowed)
	}
	return ""
}

func (step CapacityStep) outcome() string {
	verdict := "held"
	if step.Limit != "" {
		verdict = "missed, because " + step.Limit
	}
	return fmt.Sprintf("%g events/s %s: %s in time, p99 %.0f ms", step.Rate, verdict, percent(step.InTime), step.Delivery.P99)
}

func (s *search) report(complete bool) *Report {
	rep := s.shown
	if rep == nil {
		return nil
	}
	rep.SuggestedScale = 0 // the steps show the limit
	slices.SortFunc(s.steps, func(a, b CapacityStep) int { return cmp.Compare(a.Rate, b.Rate) })
	rep.Capacity = &Capacity{Rate: s.held.Rate, Limit: s.missed.Limit, Generator: strings.HasPrefix(s.missed.Limit, generator), Steps: s.steps}
	checked := "lost or reordered"
	if rep.onlyEdits {
		checked = "lost"
	}
	rep.Verdicts = append(rep.Verdicts, Verdict{What: checked + " at any rate", Want: "at most 0", Got: strconv.Itoa(s.violations), Met: s.violations == 0})
	if !complete {
		rep.Verdicts = append(rep.Verdicts, Verdict{What: "search completed", Want: "all steps", Got: fmt.Sprint("stopped after step ", len(s.steps))})
	}
	rep.Passed = rep.Missed() == ""
	return rep
}

// Summary returns the headline: the capacity, and what limited it.
func (c *Capacity) Summary() string {
	next := slices.IndexFunc(c.Steps, func(step CapacityStep) bool { return step.Limit != "" })
	if next < 0 {
		return fmt.Sprintf("The capacity is at least %g events/s, the highest rate that was tried.", c.Rate)
	}
	text := fmt.Sprintf("The highest rate that held is %g events/s.", c.Rate)
	if c.Rate == 0 {
		text = "No rate held."
	}
	text += fmt.Sprintf(" At %g events/s, the objectives were missed because %s.", c.Steps[next].Rate, c.Limit)
	if c.Generator {
		text += " That is the generator's limit, and the nodes may manage more. Run it on a machine of its own, or on a larger one."
	}
	return text
}
