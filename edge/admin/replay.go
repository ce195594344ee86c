package admin

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// A replay of many is planned, told, and then done in steps that the page asks for one after the other: so it
// goes on while somebody looks, can be stopped, and tells how far it is.
const (
	planPage   = 1000      // dead letters that the API looks through at once
	planMost   = 10 * 1000 // are counted at most
	replayStep = 25        // are replayed in one step
)

// fate is what becomes of dead letters of one integration when they are replayed.
type fate struct {
	integration string
	name        string
	count       int
	words       string
}

// fateOf says what an integration does with what is replayed.
func (v *visit) fateOf(id string, letters int) fate {
	f := fate{id, titled(v.titles(), id), letters, "applies its usual ordering, circuit breaker and rate limits."}
	if !v.may(access.IntegrationsRead) {
		return f
	}
	h, err := v.Health(v.Context(), id)
	if err != nil {
		if problem.Of(err).Code == problem.IntegrationUnknown {
			f.words = "no longer exists, so nothing can be replayed."
		}
		return f
	}
	f.words = map[event.State]string{
		event.Open:          "is down. Replays stay pending until it recovers.",
		event.Paused:        "is paused. Replays stay pending until it is resumed.",
		event.Suspended:     "is suspended. Replays stay pending until it is reinstated.",
		event.DisabledState: "is disabled. Replays would be skipped.",
		event.Degraded:      "has intermittent errors. Replays are sent now, within its rate limits, and retried after temporary failures.",
		event.Healthy:       "is working. Replays are sent now, within its rate limits.",
		event.Idle:          "is idle. Replays are sent now, within its rate limits.",
	}[h.State]
	return f
}

// plan is what a replay will do.
type plan struct {
	fields map[string]string // of its form: the filter
	seqs   []uint64          // or those that are chosen
	total  int
	more   bool   // there are more than are counted
	last   uint64 // the highest number of those that were counted
	fates  []fate
}

// planReplay tells what a replay of all that match, or of some that are chosen, will do.
func (a *Admin) planReplay(v *visit) (templ.Component, error) {
	counts := map[string]int{}
	var p plan
	var err error
	if v.PostForm.Has("all") {
		var f api.DeadFilter
		if f, err = v.deadFilterOf(v.PostForm); err != nil {
			return nil, err
		}
		f.Since = absolute(f.Since, v.now())
		f.Until = absolute(cmp.Or(f.Until, "0s"), v.now()) // else those that die again would be replayed for ever
		p.fields = deadFields(&f)
		err = p.countAll(v, f, counts)
	} else {
		err = p.countChosen(v, counts)
	}
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(counts)) {
		p.fates = append(p.fates, v.fateOf(id, counts[id]))
	}
	return planCard(&p), nil
}

// absolute writes how long ago something was as a time, so that it means the same in each step.
func absolute(text string, now time.Time) string {
	if ago, err := event.ParseSpan(text); err == nil {
		return now.Add(-ago).UTC().Format(time.RFC3339Nano)
	}
	return text
}

func (p *plan) countAll(v *visit, f api.DeadFilter, counts map[string]int) error {
	for after := uint64(0); ; {
		found, err := v.ReplayMany(v.Context(), f, after, planPage, true)
		if err != nil {
			return err
		}
		for _, item := range found.Items {
			counts[item.Integration]++
			p.last = max(p.last, item.Seq)
		}
		p.total += len(found.Items)
		if after = found.Next; after == 0 {
			return nil
		}
		if p.total >= planMost {
			p.more = true
			return nil
		}
	}
}

func (p *plan) countChosen(v *visit, counts map[string]int) (err error) {
	if p.seqs, err = chosenSeqs(v); err != nil {
		return err
	}
	for _, seq := range p.seqs {
		l, err := v.DeadLetter(v.Context(), seq)
		if err != nil {
			return err
		}
		counts[l.Letter.Delivery.Integration]++
		p.last = max(p.last, seq)
	}
	p.total = len(p.seqs)
	return nil
}

// progress is how far a replay is. Its numbers come back with each step; nothing is done by them.
type progress struct {
	fields   map[string]string
	after    uint64
	total    int
	replayed int
	newer    int // are superseded
	stay     int
	problems []api.ReplayedOne // of this step
	sent     []string          // in this step: the deliveries that go on
	from     uint64            // what fails again has a higher number
}

// replayStep replays the next few of all, or all that are chosen, and tells how far it is.
func (a *Admin) replayStep(v *visit) (templ.Component, error) {
	number := func(name string) int { n, _ := strconv.Atoi(v.PostFormValue(name)); return n }
	p := progress{total: number("total"), replayed: number("replayed"), newer: number("newer"), stay: number("stay")}
	p.from, _ = strconv.ParseUint(v.PostFormValue("from"), 10, 64)
	if len(v.PostForm["seq"]) > 0 {
		return a.replayChosen(v, &p)
	}
	f, err := v.deadFilterOf(v.PostForm)
	if err != nil {
		return nil, err
	}
	p.fields = deadFields(&f)
	after, _ := strconv.ParseUint(v.PostFormValue("after"), 10, 64) // else from the first
	found, err := v.ReplayMany(v.Context(), f, after, replayStep, false)
	if err != nil {
		return nil, err
	}
	p.after = found.Next
	for _, item := range found.Items {
		p.count(item)
	}
	return replayProgress(&p), nil
}

func (a *Admin) replayChosen(v *visit, p *progress) (templ.Component, error) {
	seqs, err := chosenSeqs(v)
	if err != nil {
		return nil, err
	}
	for _, seq := range seqs {
		one, err := v.Replay(v.Context(), seq)
		switch problem.Of(err).Code {
		case problem.ReplayImpossible, problem.DeadLetterUnknown:
			one = api.ReplayedOne{Seq: seq, Problem: problem.Of(err).Detail}
		default:
			if err != nil {
				return nil, err
			}
		}
		p.count(one)
	}
	return replayProgress(p), nil
}

// done is how many were looked at.
func (p *progress) done() int { return p.replayed + p.newer + p.stay }

func (p *progress) count(one api.ReplayedOne) {
	if one.Superseded {
		p.newer++
		return
	}
	if one.Problem == "" {
		p.replayed++
		if p.replayed <= planMost { // as many as a form carries
			p.sent = append(p.sent, api.ShortID(one.Delivery))
		}
		return
	}
	p.stay++
	p.problems = append(p.problems, one)
}

// replayEnd tells how replays ended, as far as they have.
func (a *Admin) replayEnd(v *visit) (templ.Component, error) {
	e := replayEnd{sent: strings.Fields(strings.Join(v.PostForm["sent"], " "))}
	e.from, _ = strconv.ParseUint(v.PostFormValue("from"), 10, 64)
	e.newer, _ = strconv.Atoi(v.PostFormValue("newer")) // else none
	var err error
	e.ReplayEnd, err = v.ReplayEnd(v.Context(), api.ReplayedSought{Deliveries: e.sent, After: e.from})
	return replayEnded(&e), err
}

type replayEnd struct {
	api.ReplayEnd
	sent  []string
	newer int // were superseded
	from  uint64
}

// words says how they ended, what went wrong last.
func (e *replayEnd) words() string {
	failed, reasons := 0, []string{}
	for _, reason := range slices.Sorted(maps.Keys(e.Failed)) {
		failed += e.Failed[reason]
		reasons = append(reasons, reason)
	}
	done := len(e.sent) - e.Waiting - failed
	if done == len(e.sent) && e.newer == 0 {
		return plural(done, "The replay was delivered.", "All "+count(done)+" were delivered.")
	}
	words := count(done) + " delivered"
	if failed > 0 {
		words += ", " + count(failed) + " failed again: " + strings.Join(reasons, ", ")
	}
	if e.newer > 0 {
		words += ", " + count(e.newer) + " superseded by a newer update"
	}
	if e.Waiting > 0 {
		words += ", " + count(e.Waiting) + " pending"
	}
	return words + "."
}

// deadWords says in plain language why a delivery died.
func deadWords(l *event.DeadLetter) string {
	if words := reasonWords(l.Reason); words != "" {
		return words
	}
	if code, ok := strings.CutPrefix(l.Reason, "http_"); ok {
		return "The vendor responded with HTTP " + code + " and retrying will not help. Fix the reported problem, then replay the delivery."
	}
	return "The vendor rejected this delivery permanently with its own error code. Fix the reported problem, then replay the delivery."
}
