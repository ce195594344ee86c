package load

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Config configures a load test.
type Config struct {
	Profile *Profile
	Seed    uint64
	Target  *Target
	SimHost string    // the address on which the simulators listen for the nodes; default 127.0.0.1
	Out     io.Writer // receives progress messages
	Live    bool      // Out is a terminal, so the status line is updated in place
}

// Run runs a profile and returns the report. Unless the nodes are temporary, it removes the data that it created, and that
// killed runs have left. If only the removal fails, it returns both a report and an error. If ctx is cancelled during the
// run, Run stops publishing, waits for the accepted events, and returns a report that is marked as interrupted.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	return runOnce(ctx, cfg, cfg.Target.local == nil)
}

func runOnce(ctx context.Context, cfg Config, cleanUp bool) (rep *Report, err error) {
	name := newRunName()
	if cfg.Profile.setup.routes() { // the nodes would keep a load run's events from the setup's mappings
		name = strings.Replace(name, event.LoadRunPrefix, "load-", 1)
	}
	r := &run{cfg: cfg, nodes: cfg.Target.nodes}
	failed := must.Catch(func() {
		r.checkAccess(ctx)
		if cfg.Target.local == nil {
			if cfg.Profile.setup.routes() {
				must.Failf("only temporary nodes can use a setup")
			}
			r.cfg.Profile = cfg.Profile.withDeclaredTypes(ctx, r.nodes[0])
		}
		r.plan = newPlan(r.cfg.Profile, cfg.Seed, name)
		r.ledger = newLedger(r.plan)
		r.sims = must.Get(vendors.StartAll(ctx, vendors.Config{Host: cfg.SimHost, Keep: 1, Notify: r.ledger.received}))
		defer func() { err = errors.Join(err, r.sims.Close()) }()
		r.ledger.record(func() { r.ledger.sims = r.sims })
		existing := r.nodes[0].list(ctx, "/api/integrations")
		r.removeKilled(ctx, existing)
		r.warnOfEarlierRuns(ctx)
		r.crowd = newCrowd(r.nodes, r.ledger, cfg.Target.token)
		defer r.crowd.close()
		must.Do(r.crowd.observe(ctx))
		if cleanUp {
			defer func() {
				r.say("removing the data of %s", name)
				err = r.nodes[0].removeRun(context.WithoutCancel(ctx), name)
			}()
		}
		r.mark(ctx)
		if cfg.Target.local == nil {
			r.checkIsolation(ctx, existing)
		} else {
			r.storeSetup(ctx)
		}
		if cfg.Profile.Surge != nil {
			rep = r.playSurge(ctx)
			return
		}
		r.connectPlanners(ctx)
		r.connectPopulation(ctx)
		for vendor, v := range cfg.Profile.Vendors {
			r.sims.Lookup(vendor).Faults().Add(vendors.Fault{Delay: r.ledger.delays(v.Latency)})
		}
		must.Do(r.play(ctx))
		rep = r.report(context.WithoutCancel(ctx))
	})
	return rep, errors.Join(failed, err)
}

// run holds the state of a load test in progress.
type run struct {
	cfg     Config
	plan    *plan
	ledger  *ledger
	sims    *vendors.Set
	nodes   []*node
	crowd   *crowd
	joined  time.Duration // how long the clients took to connect and subscribe
	cut     string        // the simulated time of the interruption, if any
	samples []sample
	logs    map[string][]checker.Entry // the log's final contents, by channel
	backlog map[string]int             // the nodes' pending deliveries by integration; nil if the run settled
	saying  sync.Mutex
}

// say prints a line. On a terminal it replaces the current status line.
func (r *run) say(format string, args ...any) { r.write("\n", format, args...) }

// status prints a status line, which the next output overwrites on a terminal.
func (r *run) status(format string, args ...any) {
	end := "\n"
	if r.cfg.Live {
		end = "\r"
	}
	r.write(end, format, args...)
}

func (r *run) write(end, format string, args ...any) {
	if r.cfg.Live {
		end = "\033[K" + end // erases the rest of the previous line
	}
	r.saying.Lock()
	defer r.saying.Unlock()
	fmt.Fprintf(r.cfg.Out, format+end, args...)
}

// announce prints a line that begins with the simulated time.
func (r *run) announce(format string, args ...any) {
	r.say("%s  "+format, append([]any{r.moment()}, args...)...)
}

// moment returns the simulated time, or the real time since the simulation ended.
func (r *run) moment() string {
	at := time.Since(r.ledger.begun)
	if over := at - r.cfg.Profile.Lasts; over > 0 {
		return fmt.Sprintf("+%d s", int(over.Seconds()))
	}
	return r.cfg.Profile.Story(at).String()
}

// forEach calls do for each index below n, with up to 32 calls running concurrently.
func forEach(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(32)
	for i := range n {
		g.Go(func() error { return do(ctx, i) })
	}
	return g.Wait()
}

// createEach is like forEach, but never cancels a call. A node could otherwise complete it after the run's data was removed.
func createEach(ctx context.Context, n int, create func(ctx context.Context, i int) error) error {
	return forEach(ctx, n, func(ctx context.Context, i int) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		return create(context.WithoutCancel(ctx), i)
	})
}

// connectPopulation creates the mappings and the integrations, each backed by its vendor's simulator, and connects the clients.
func (r *run) connectPopulation(ctx context.Context) {
	people, p := r.plan.people, r.cfg.Profile
	if p.onlyPlanners() {
		return
	}
	r.say("connecting %d integrations", len(people.integrations))
	must.Do(createEach(ctx, len(people.integrations), func(ctx context.Context, i int) error {
		one := people.integrations[i]
		in, secrets := r.sims.Lookup(one.vendor).Integration(one.id)
		if one.category == event.EmailService { // each supplier has a mailbox, with its own connections
			in, secrets = r.sims.Email.SeparateAccount(one.id)
		}
		in.Owner = one.owner
		labelURL(&in)
		in.Limits = p.Vendors[one.vendor].limits()
		in.Limits.Unpaced = true // the run compresses days into minutes, and counts each message
		if one.category == event.VenueManagement {
			in.Channel = "couple:updates:{coupleId}"
		}
		return r.nodes[i%len(r.nodes)].api.Connect(ctx, in, secrets)
	}))
	for _, m := range r.plan.routing {
		must.Do(r.nodes[0].api.Map(context.WithoutCancel(ctx), m))
	}
	// Use up sequence 1, which history.Behind cannot read.
	must.Do(r.nodes[0].api.Publish(ctx, ownChannel(people.run), []byte(`{"type":"load.begins","payload":{}}`)))
	r.say("connecting %d clients", len(people.channels))
	begun := time.Now()
	must.Do(r.crowd.connect(ctx))
	r.joined = time.Since(begun)
}

// step returns the interval between chart points.
func (p *Profile) step() time.Duration {
	return max(500*time.Millisecond, (p.Lasts / 120).Round(500*time.Millisecond))
}

const interrupted = "interrupted: waiting up to %v for accepted events, then writing the report; interrupt again to quit without a report"

// play publishes the events and injects the faults until playing is done. It then waits for the accepted events.
func (r *run) play(playing context.Context) error {
	ctx, stop := context.WithCancel(context.WithoutCancel(playing))
	defer stop()
	r.ledger.record(func() { r.ledger.begun = time.Now().Add(100 * time.Millisecond) })
	var beside sync.WaitGroup
	defer beside.Wait()
	beside.Go(func() { r.sample(ctx) })
	beside.Go(func() { r.progress(ctx) })
	beside.Go(func() { r.confirmAll(ctx) })
	beside.Go(func() { r.watchGenerator(ctx) })
	for _, n := range r.nodes {
		beside.Go(func() { r.watchNode(ctx, n) })
	}
	acting := make(chan error, 1)
	scripted, cut := context.WithCancel(ctx)
	defer cut()
	story, over := context.WithCancel(scripted)
	defer over()
	defer context.AfterFunc(playing, over)()
	go func() { acting <- r.inject(scripted, story) }()
	r.publish(playing)
	end := r.ledger.begun.Add(r.cfg.Profile.Lasts)
	if playing.Err() != nil {
		r.cut, end = r.moment(), time.Now()
		r.announce(interrupted, r.cfg.Profile.Settle)
	}
	err := r.settle(ctx, end)
	cut()
	if failed := <-acting; err == nil && !errors.Is(failed, context.Canceled) {
		err = failed
	}
	stop()
	r.ledger.record(func() { r.ledger.over, r.ledger.ended = true, time.Now() })
	if err != nil {
		return err
	}
	return r.readLateEvents(context.WithoutCancel(playing))
}

// readLateEvents lets the ledger recognize what the weddings have published since the final state was read. These events may have
// arrived before the run ended, but need not have.
func (r *run) readLateEvents(ctx context.Context) error {
	return must.Poll(ctx, patience, time.Second, func(context.Context) (bool, error) { // an attempt may outlast patience
		_, err := r.readLogs(ctx)
		return err == nil, err
	})
}

const (
	quiet    = 2 * time.Second  // the run is over after this long without an arrival
	patience = 30 * time.Second // how long the final log read is retried, for example during an election
)

// settle waits until every accepted event has been delivered, superseded or dead-lettered and arrivals have stopped,
// or until Profile.Settle has passed. The checker reports anything that is still missing.
func (r *run) settle(ctx context.Context, end time.Time) error {
	deadline := end.Add(r.cfg.Profile.Settle)
	for time.Now().Before(deadline) {
		before := r.ledger.counts()
		if err := nodeproc.Sleep(ctx, min(quiet, time.Until(deadline))); err != nil {
			return err
		}
		if time.Now().Before(deadline) && r.ledger.counts() == before && r.complete(ctx) {
			return nil
		}
	}
	return r.readFinalState(ctx)
}

// complete reports whether nothing is missing. It reports false if the log is unavailable.
func (r *run) complete(ctx context.Context) bool {
	if r.noteDeadLetters(ctx) != nil {
		return false
	}
	if open := r.ledger.counts(); open.unseen > 0 || open.unconfirmed > 0 || len(r.ledger.missingEdits()) > 0 {
		return false
	}
	if r.cfg.Profile.setup.routes() && !r.drained(ctx) {
		return false
	}
	// An unanswered publish may have been stored, and a superseded delivery never arrives, so ask the checker.
	var err error
	if r.logs, err = r.readLogs(ctx); err != nil {
		return false
	}
	h, _ := r.ledger.history(r.logs)
	return checker.Missing(h) == 0
}

// readFinalState reads the log, the backlog and the dead letters. That is the order in which a delivery passes through
// them, so none is overlooked. It retries, so that a leader election does not waste the run.
func (r *run) readFinalState(ctx context.Context) error {
	return must.Poll(ctx, patience, time.Second, func(context.Context) (_ bool, err error) { // an attempt may outlast patience
		if r.logs, err = r.readLogs(ctx); err != nil {
			return false, err
		}
		r.backlog = r.readBacklog(ctx)
		return true, r.noteDeadLetters(ctx)
	})
}

// noteDeadLetters records the run's dead-lettered deliveries.
func (r *run) noteDeadLetters(ctx context.Context) error {
	return r.nodes[0].eachDeadLetter(ctx, r.ledger.begun, func(_ uint64, letter *event.DeadLetter) { r.ledger.died(letter) })
}

// progress prints the run's status periodically.
func (r *run) progress(ctx context.Context) {
	every := 5 * time.Second
	if r.cfg.Live {
		every = time.Second
		defer r.status("") // clear the status line
	}
	var before counts
	for tick := time.Tick(every); ; {
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
		s := r.ledger.counts()
		rate := func(now, then int) float64 { return float64(now-then) / every.Seconds() }
		r.status("%s  %.0f events/s, %.0f calls/s, %.0f seen/s; %d of %d published, %d deliveries pending or superseded, %d dead; %d of %d subscriptions",
			r.moment(), rate(s.answered, before.answered), rate(s.calls, before.calls), rate(s.seen, before.seen),
			s.answered, len(r.plan.arrivals), s.owed, s.dead, r.crowd.subscribed(), r.crowd.subscriptions)
		before = s
	}
}
