package load

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// recordsFor is how long records may take to reach ClickHouse.
const recordsFor = 30 * time.Second

// maxStrange limits the length of Report.Strange.
const maxStrange = 50

// report reads ClickHouse, runs the checker, and builds the report.
func (r *run) report(ctx context.Context) *Report {
	r.say("reading ClickHouse")
	h, strange := r.ledger.history(r.logs)
	h.Backlog = r.backlog
	r.ledger.classify(h)
	p := r.cfg.Profile
	var pending int
	var warnings []string
	if p.setup.routes() {
		pending, warnings = r.addRecorded(ctx)
	}
	rep := &Report{
		Warnings: warnings, Recorded: p.setup.routes(),
		Profile: p.Name, About: p.About, Seed: r.cfg.Seed, Begun: r.ledger.begun.UTC(), Lasts: p.Lasts.Seconds(), Scale: cmp.Or(p.scale, 1),
		Story: [2]string{p.Begins.String(), p.Ends.String()}, Planned: len(r.plan.arrivals), Deaths: r.ledger.deaths,
		Series: r.ledger.series(r.samples), Missing: r.missing(ctx), Processors: runtime.NumCPU(),
		stalls: r.ledger.stalls, remote: !slices.ContainsFunc(r.nodes, (*node).isLocal),
		onlyEdits: len(r.plan.sheets) > 0 && !slices.ContainsFunc(r.plan.arrivals, func(a arrival) bool { return a.edit == nil }),
		Clients: Clients{
			Connections: len(r.crowd.clients), Subscriptions: r.crowd.subscriptions, Joined: r.joined.Seconds(),
			Seen: len(r.ledger.sightings), NotRecovered: int(r.crowd.lost.Load()),
		},
	}
	for _, n := range r.nodes {
		rep.Nodes = append(rep.Nodes, n.name)
	}
	for _, w := range r.ledger.windows {
		rep.Faults = append(rep.Faults, Span{w.Fault, w.From.Sub(r.ledger.begun).Seconds(), w.To.Sub(r.ledger.begun).Seconds()})
	}
	slices.SortStableFunc(rep.Faults, func(a, b Span) int { return int(1000 * (a.From - b.From)) })
	strange = slices.Concat(r.ledger.strange, strange)
	rep.Strange = strange[:min(maxStrange, len(strange))]
	r.ledger.count(rep)
	rep.Errors, rep.Causes = r.ledger.errorCounts(), r.ledger.causes(rep)
	if !rep.Recorded {
		if err := must.Catch(func() { rep.ClickHouse, h.Rows = r.compareClickHouse(ctx, &rep.Deliveries) }); err != nil {
			rep.ClickHouse = &Compared{Detail: err.Error()}
		}
	}
	rep.Publishes = checker.Check(h)
	rep.Publishes.Pending += pending
	r.ledger.checkEdits(rep.Publishes)
	rep.Publishes.Combined = rep.Deliveries.Combined
	if r.cut != "" {
		rep.Verdicts = append(rep.Verdicts, Verdict{What: "run completed", Want: p.Ends.String(), Got: "interrupted at " + r.cut})
	}
	if p.Planners.Confirm > 0 {
		failed := r.ledger.errors[confirmationFailed]
		rep.Verdicts = append(rep.Verdicts, Verdict{What: "confirmations that failed", Want: "at most 0", Got: strconv.Itoa(failed), Met: failed == 0})
	}
	rep.judge(p.Thresholds)
	return rep
}

// readLogs reads the complete history of every channel that is in the plan or follows a wedding, and the weddings' updates.
func (r *run) readLogs(ctx context.Context) (map[string][]checker.Entry, error) {
	names := map[string]bool{}
	for _, channels := range r.plan.followers() {
		for _, channel := range channels {
			names[channel] = true
		}
	}
	for _, a := range r.plan.arrivals {
		if a.edit == nil {
			names[a.channel] = true
		}
	}
	channels := slices.Sorted(maps.Keys(names))
	found := make([][]checker.Entry, len(channels))
	err := forEach(ctx, len(channels), func(ctx context.Context, i int) (err error) {
		found[i], err = history.Log(ctx, r.nodes[i%len(r.nodes)].api, channels[i], r.ledger.noteLogged)
		return err
	})
	logs := map[string][]checker.Entry{}
	for i, channel := range channels {
		logs[channel] = found[i]
	}
	if err != nil || r.cfg.Profile.onlyPlanners() || r.cfg.Profile.setup.routes() {
		return logs, err
	}
	return logs, r.readUpdates(ctx)
}

// compareClickHouse waits until ClickHouse has all finished deliveries, and compares its counts with the
// observed ones. It returns nil if the nodes have no ClickHouse.
func (r *run) compareClickHouse(ctx context.Context, d *Deliveries) (c *Compared, rows []checker.Row) {
	dsn := r.cfg.Target.clickhouse
	var node struct{ Analytics bool }
	if must.Do(r.nodes[0].api.Call(ctx, http.MethodGet, "/api/status", nil, &node)); !node.Analytics && dsn == "" {
		return nil, nil
	}
	err := must.Poll(ctx, recordsFor, time.Second, func(ctx context.Context) (bool, error) {
		now, complete, err := r.recorded(ctx) // it fails until the node has connected to ClickHouse
		c = cmp.Or(now, c)
		return complete && c.Delivered+c.Dead >= d.accepted()+d.Dead && c.Dead >= d.Dead, err
	})
	if c == nil { // otherwise compare the counts, even if they are incomplete
		must.Do(err)
	}
	pending := slices.DeleteFunc(slices.Clone(r.ledger.deliveries), func(d *delivery) bool { return !d.pending })
	if c.compare(d, len(pending)); dsn == "" {
		return c, nil
	}
	conn := must.Get(history.Open(dsn))
	defer func() { _ = conn.Close() }()
	for _, ofChannel := range must.Get(history.Rows(ctx, conn)) {
		for _, row := range ofChannel {
			// A delivery that never arrived has no outcome row, and is already reported as pending or lost.
			ours := r.ledger.byDelivery[row.DeliveryID]
			if _, passedOn := r.ledger.passedOnTo[row.DeliveryID]; ours == nil && !passedOn {
				continue
			}
			if row.Deliveries > 0 || ours != nil && ours.finished() && !ours.combined {
				rows = append(rows, row)
			}
		}
	}
	return c, rows
}

// compare sets Agrees. The nodes keep working after the run, so ClickHouse may also have the outcomes of the deliveries
// that were still pending. A node measures from another moment whether a combined delivery was late, and thus counts.
func (c *Compared) compare(d *Deliveries, pending int) {
	delivered, dead := c.Delivered-d.accepted(), c.Dead-d.Dead
	if c.Agrees = delivered >= 0 && dead >= 0 && delivered+dead <= pending+d.Combined; !c.Agrees {
		c.Detail = fmt.Sprintf("vendors accepted %d deliveries, %d were dead-lettered and %d were pending", d.accepted(), d.Dead, pending)
	}
}

// recorded counts the outcomes that ClickHouse has for the run's deliveries. The SLO report leaves them out. complete reports
// that it has every delivery that finished in a call of its own, which the counts cannot show.
func (r *run) recorded(ctx context.Context) (c *Compared, complete bool, _ error) {
	c = &Compared{}
	counted := map[string]bool{} // a replayed delivery has several rows, newest first
	err := r.eachRow(ctx, func(row *analytics.DeliveryRow) {
		ours := r.ledger.byDelivery[row.ID] != nil || r.ledger.inbox.finished[row.ID]
		switch {
		case !ours || counted[row.ID]:
		case row.Outcome == event.Delivered:
			c.Delivered++
		case row.Outcome == event.Dead:
			c.Dead++
		}
		counted[row.ID] = true
	})
	if err != nil {
		return nil, false, err
	}
	c.Success = shareOf(c.Delivered, c.Delivered+c.Dead)
	for id, d := range r.ledger.byDelivery {
		if d.finished() && !d.combined && !counted[id] {
			return c, false, nil
		}
	}
	for _, call := range r.ledger.unplanned {
		if _, passedOn := r.ledger.passedOnTo[call.id]; passedOn && !counted[call.id] {
			return c, false, nil
		}
	}
	return c, true, nil
}

// The result and the explanation of a threshold that nothing was measured for.
const (
	noSamples  = "no samples"
	unmeasured = "the run measured nothing for it; add such traffic to the profile, or remove the threshold"
)

// judge compares the report with the thresholds.
func (rep *Report) judge(t Thresholds) {
	add := func(what string, met bool, want, got, why string) {
		if met {
			why = ""
		}
		rep.Verdicts = append(rep.Verdicts, Verdict{What: what, Want: want, Got: got, Met: met, Why: why})
	}
	least := func(what string, got, want float64, of int) {
		target := fmt.Sprintf("at least %.2f %%", 100*want)
		switch {
		case of > 0:
			add(what, got >= want, target, fmt.Sprintf("%s of %d", percent(got), of), rep.whyLate())
		case want > 0:
			add(what, false, target, noSamples, unmeasured)
		}
	}
	late := false
	punctual := func(what string, inTime, of int, want float64) {
		if want > 0 {
			least(what, shareOf(inTime, of), want, of)
			late = late || of > 0 && shareOf(inTime, of) < want
		}
	}
	most := func(what string, got, want int) {
		add(what, got <= want, fmt.Sprintf("at most %d", want), strconv.Itoa(got), "")
	}
	within := func(what string, ms float64, samples int64, want time.Duration) {
		switch {
		case want <= 0:
		case samples == 0:
			add(what, false, fmt.Sprint("at most ", want), noSamples, unmeasured)
		default:
			got := time.Duration(ms * float64(time.Millisecond))
			add(what, ms >= 0 && got <= want, fmt.Sprint("at most ", want), got.Round(100*time.Microsecond).String(), rep.whySlow())
			late = late || got > want
		}
	}
	d := rep.Deliveries
	least("deliveries that succeeded", d.Success, t.Success, d.Due)
	if t.Success == 0 && d.Due > 0 && !rep.Held() {
		rep.Warnings = append(rep.Warnings, fmt.Sprintf("only %s of the deliveries arrived, but the profile has no threshold for that; set thresholds.success to %g to fail such a run",
			percent(d.Success), model.SuccessObjective))
	}
	punctual("delivered within 5 s", d.InTime, d.Due, t.InTime)
	punctual("delivered within 5 s to healthy vendors", d.HealthyInTime, d.Healthy, t.HealthyInTime)
	most("lost", rep.Publishes.Lost, t.Lost)
	if p := rep.Publishes; p.Pending > 0 { // any of them could still be lost
		allowed := max(0, t.Lost-p.Lost)
		add("pending at the end", p.Pending <= allowed, fmt.Sprintf("at most %d", allowed), rep.stillPending(), rep.whyLate())
	}
	if !rep.onlyEdits && !rep.Recorded {
		most("reordered", rep.Publishes.Reordered, t.Reordered)
	}
	if !rep.onlyEdits && !rep.Recorded && rep.Surge == nil {
		most("recipients on a stale value", rep.Publishes.Outdated, t.Outdated)
	}
	if !rep.onlyEdits || rep.Publishes.Wrong > 0 {
		most("other violations", rep.Publishes.Wrong, t.Wrong)
	}
	most("publish failures not explained by a fault", rep.Publishes.NotAllowed, t.NotAllowed)
	within("publishing, p99", rep.Accept.P99, rep.Accept.Count, t.AcceptP99)
	within("live at clients, p99", rep.Live.P99, rep.Live.Count, t.LiveP99)
	for _, one := range rep.Deaths {
		within("all clients reconnected after: "+one.About, 1000*one.Back, int64(one.Clients), t.Back)
	}
	if len(rep.Deaths) == 0 {
		within("all clients reconnected", 0, 0, t.Back)
	}
	if c := rep.ClickHouse; c != nil {
		want := fmt.Sprintf("%d delivered, %d dead", d.accepted(), d.Dead)
		if more := rep.Publishes.Pending + d.Combined; more > 0 {
			want += fmt.Sprintf(", up to %d more", more)
		}
		add("the SLO in ClickHouse agrees", c.Agrees, want, fmt.Sprintf("%d delivered, %d dead", c.Delivered, c.Dead), c.Detail)
	}
	rep.Passed = !slices.ContainsFunc(rep.Verdicts, func(v Verdict) bool { return !v.Met })
	rep.suggestScale(late)
}
