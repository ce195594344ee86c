package fitness

import (
	"context"
	"encoding/json"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

// Config configures a SelfCheck. Its functions must not wait for the disk or for the log.
type Config struct {
	Node    string
	Roles   cluster.Roles
	Cores   int             // the configured number of core nodes; 0 if this node is not one
	Gossip  *cluster.Gossip // nil on a single node, which needs only Judge, Measure and Logger
	Judge   *Judge
	Measure func() Vitals              // leaves Lapsed to the SelfCheck
	Renewed func() bool                // reports whether the node's leases are valid
	Exclude func(nodehealth.Exclusion) // called at each step
	Changed func(Verdict)              // called after a new verdict has been announced
	Logger  zerolog.Logger
}

// Status is the result of a SelfCheck's last step.
type Status struct {
	Verdict       Verdict
	Cause         Cause // of the node's current fault, even if it has not stepped aside
	Writes        bool  // one of its writes has succeeded recently
	ClusterWrites bool  // the same is true of this node or of any witness
}

// SelfCheck judges a node, and announces the verdict.
type SelfCheck struct {
	cfg    Config
	inbox  inbox
	lapsed streak
	status atomic.Pointer[Status]
}

// NewSelfCheck returns the SelfCheck of a fit node.
func NewSelfCheck(cfg Config) *SelfCheck {
	sc := &SelfCheck{cfg: cfg, inbox: inbox{reports: map[string]datedReport{}}}
	sc.status.Store(&Status{Writes: true, ClusterWrites: true})
	if cfg.Gossip != nil {
		cfg.Gossip.HandleMessages(sc.inbox.receive)
	}
	return sc
}

// Status returns the current status. It may be called concurrently with Run.
func (sc *SelfCheck) Status() Status { return *sc.status.Load() }

// Run judges the node until ctx is done, or until the node must restart.
func (sc *SelfCheck) Run(ctx context.Context) error {
	var logging sync.WaitGroup // the output may be a file on the stalled disk
	defer logging.Wait()
	for !sc.Status().Verdict.Restart && backoff.Sleep(ctx, Tick) {
		runtime.Gosched() // on a full CPU, a sync that has returned must not look as if it were still running
		before := sc.Status().Verdict
		if v := sc.step(); v != before {
			sc.announce(v)
			logging.Go(func() { sc.log(before.State, v) })
		}
	}
	return nil
}

func (sc *SelfCheck) announce(v Verdict) {
	if sc.cfg.Gossip != nil {
		sc.cfg.Gossip.SetUnfit(v.Fault.String(), v.State == CutOff)
		sc.cfg.Changed(v)
	}
}

// stepAlone judges a single node. No other node can take its work, so its only other verdict is a restart.
func (sc *SelfCheck) stepAlone() Verdict {
	v := sc.cfg.Measure()
	s := Status{Verdict: sc.cfg.Judge.Step(&v, &Cluster{Size: 1}), Writes: true, ClusterWrites: true}
	sc.status.Store(&s)
	return s.Verdict
}

func (sc *SelfCheck) step() Verdict {
	if sc.cfg.Gossip == nil {
		return sc.stepAlone()
	}
	view := sc.cfg.Gossip.View()
	witnesses := witnessesIn(view)
	v := sc.cfg.Measure()
	v.Lapsed = sc.lapsed.step(!sc.cfg.Renewed())
	c := sc.describe(witnesses, v.Routes)

	report := v.Report(c)
	s := Status{Cause: report.Cause, Writes: v.Lapsed < lapseLimit}
	s.ClusterWrites = s.Writes || c.writes(lapseLimit)
	if sc.cfg.Roles.MayOwnShards() {
		s.Verdict = sc.cfg.Judge.Step(&v, c)
	}
	sc.status.Store(&s)
	sc.cfg.Exclude(exclusion(c, s.Verdict.State))
	if slices.ContainsFunc(witnesses, named(sc.cfg.Node)) {
		sc.send(view, report)
	}
	return s.Verdict
}

// describe returns the cluster as this node sees it. routes is nil unless it is a core node.
func (sc *SelfCheck) describe(witnesses []cluster.Member, routes []string) *Cluster {
	others := slices.DeleteFunc(slices.Clone(witnesses), named(sc.cfg.Node))
	c := &Cluster{Self: sc.cfg.Node, Size: max(sc.cfg.Cores, len(witnesses)), Witnesses: sc.inbox.describe(others)}
	for _, w := range others {
		if routes != nil && !w.CutOff && !slices.Contains(routes, w.Name) {
			c.Unreached = append(c.Unreached, w.Name)
		}
	}
	return c
}

func exclusion(c *Cluster, own State) (e nodehealth.Exclusion) {
	add := func(name string, unfit, cutOff bool) {
		if unfit {
			e.Unfit = append(e.Unfit, name)
		}
		if cutOff {
			e.CutOff = append(e.CutOff, name)
		}
	}
	add(c.Self, own != Fit, own == CutOff)
	for _, w := range c.Witnesses {
		add(w.Name, w.Failed, w.CutOff)
	}
	return e
}

// send sends a report to the other nodes that have a verdict.
func (sc *SelfCheck) send(view *cluster.View, r Report) {
	message, _ := json.Marshal(r) // it always encodes
	for _, to := range view.Members() {
		if to.Name != sc.cfg.Node && to.Roles.MayOwnShards() {
			sc.cfg.Gossip.Send(to, message)
		}
	}
}

func (sc *SelfCheck) log(before State, v Verdict) {
	switch {
	case v.Restart:
		sc.cfg.Logger.Error().Stringer("because", v.Fault).Msg("this node must restart to use its copy of the log again")
	case v.State == CutOff:
		sc.cfg.Logger.Error().Stringer("because", v.Fault).Msg("this node is unfit, and has disconnected from the log until its disk works")
	case v.State == Aside && before == CutOff:
		sc.cfg.Logger.Info().Msg("this node is reconnecting to the log")
	case v.State == Aside:
		sc.cfg.Logger.Error().Stringer("because", v.Fault).Msg("this node is unfit, and leaves its work to the other nodes")
	default:
		sc.cfg.Logger.Info().Msg("this node takes work again")
	}
}
