package load

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/surge"
)

// capacityLasts is how long the capacity is measured, unless the surge is shorter.
const capacityLasts = 10 * time.Second

// playSurge runs a profile that has a surge.
func (r *run) playSurge(ctx context.Context) *Report {
	p := r.cfg.Profile
	rep := &Report{Profile: p.Name, About: p.About, Seed: r.cfg.Seed, Lasts: p.Lasts.Seconds(), Processors: runtime.NumCPU()}
	cfg := surge.Config{Name: r.plan.people.run, Host: r.cfg.SimHost, Weddings: p.Surge.Weddings}
	for _, n := range r.nodes {
		cfg.Nodes = append(cfg.Nodes, n.api)
		rep.Nodes = append(rep.Nodes, n.name)
	}
	g := surge.Start(cfg)
	defer g.Close()
	r.say("creating %d weddings and their suppliers", cfg.Weddings)
	g.Populate(ctx)
	g.SetLatency(p.Surge.Latency)
	r.say("measuring the capacity")
	capacity := g.Capacity(ctx, min(p.Lasts, capacityLasts))
	r.say("offering %g times the capacity of %.0f changes/s for %v, and then half of the capacity", p.Surge.Times, capacity, p.Lasts)
	defer context.AfterFunc(ctx, func() { r.say(interrupted, p.Settle) })()
	rep.Begun = time.Now().UTC()
	rep.addSurge(g.Run(ctx, surge.Plan{
		Capacity: capacity, Times: p.Surge.Times, Lasts: p.Lasts, RecoverWithin: p.Surge.RecoverWithin, Settle: p.Settle, Progress: r.surgeProgress,
	}), p)
	if r.cfg.Live {
		r.status("") // clear the status line
	}
	if ctx.Err() != nil {
		rep.Verdicts = append(rep.Verdicts, Verdict{What: "run completed", Want: "until the recovery", Got: "interrupted"})
	}
	rep.judge(p.Thresholds)
	return rep
}

func (r *run) surgeProgress(s surge.Sample) {
	if r.cfg.Live || int(s.At)%5 == 0 {
		r.status("%v", s)
	}
}

// addSurge adds a surge's figures, and the verdicts that only a surge has.
func (rep *Report) addSurge(res *surge.Result, p *Profile) {
	rep.Surge = res
	rep.Planned = res.Offered
	rep.Publishes = &res.Check
	rep.Accept = quantiles(res.Accept)
	rep.Deliveries = Deliveries{Due: res.Due, Delivered: res.Arrived, InTime: res.InTime, Success: shareOf(res.Arrived, res.Due)}
	add := func(what string, met bool, want, got string) {
		rep.Verdicts = append(rep.Verdicts, Verdict{What: what, Want: want, Got: got, Met: met})
	}
	if want := p.Thresholds.Delivered; want > 0 {
		add("delivered, relative to the capacity", res.Delivered >= want, fmt.Sprint("at least ", want), fmt.Sprintf("%.3f", res.Delivered))
	}
	add("time to recover", res.Recovered, fmt.Sprint("at most ", p.Surge.RecoverWithin), res.RecoveryText())
	if want, u := p.Thresholds.UrgentInTime, res.Urgent; want > 0 {
		add("urgent changes within 5 s", u.Share() >= want, fmt.Sprintf("at least %.2f %%", 100*want), fmt.Sprintf("%s of %d", percent(u.Share()), u.Count))
	}
}

// surges adds the figures of two surges.
func (c *comparison) surges(a, b *surge.Result) {
	recovery := func(r *surge.Result) float64 {
		if !r.Recovered {
			return -1
		}
		return r.Recovery
	}
	c.add("capacity", "changes/s", a.Capacity, b.Capacity, a.Capacity > tolerance*b.Capacity)
	c.share("delivered, relative to the capacity", a.Delivered, b.Delivered, 15)
	c.cost("time to recover", "s", recovery(a), recovery(b), 5)
	c.sampledShare("urgent changes within 5 s", a.Urgent.Share(), b.Urgent.Share(), 1, a.Urgent.Count, b.Urgent.Count)
	c.cost("urgent changes, p99", "s", a.Urgent.P99, b.Urgent.P99, 0.5)
	c.require(min(a.Urgent.Count, b.Urgent.Count) >= p99Samples)
}
