package fitness_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/fitness"
)

var errFault = errors.New("injected")

// machine is a core node in a model.
type machine struct {
	name      string
	vitals    fitness.Vitals
	unreached []string
	stalled   bool
	down      bool
	old       bool // it runs release 1.5

	judge    fitness.Judge
	verdict  fitness.Verdict
	report   fitness.Report
	moves    int // how often it has given up its shards
	restarts int
}

// model is a cluster in which reports and verdicts take one tick to arrive. The first node leads.
type model []*machine

func newModel(size int) (m model) {
	for i := range size {
		m = append(m, &machine{name: fmt.Sprint("n", i+1)})
	}
	m[0].vitals.Leader = true
	return m
}

func (m model) seenBy(self *machine) *fitness.Cluster {
	c := &fitness.Cluster{Self: self.name, Size: len(m), Unreached: self.unreached}
	for _, n := range m {
		if n == self || n.down {
			continue
		}
		state := n.verdict.State
		w := fitness.Witness{Name: n.name, State: cluster.Up, Failed: state != fitness.Fit, CutOff: state == fitness.CutOff}
		if !n.old && !slices.Contains(self.unreached, n.name) {
			w.Report, w.Fresh = n.report, true
		}
		c.Witnesses = append(c.Witnesses, w)
	}
	return c
}

func (m model) run(d time.Duration) {
	for range d / fitness.Tick {
		var views []*fitness.Cluster
		for _, n := range m {
			views = append(views, m.seenBy(n))
		}
		for i, n := range m {
			n.step(views[i])
		}
	}
}

func (n *machine) step(c *fitness.Cluster) {
	if n.stalled {
		n.vitals.Sync += fitness.Tick
	}
	before := n.verdict
	n.report = n.vitals.Report(c)
	n.verdict = n.judge.Step(&n.vitals, c)
	if before.State == fitness.Fit && n.verdict.State != fitness.Fit {
		n.moves++
	}
	if n.verdict.Restart {
		n.restarts++
		n.heal()
	}
}

func (n *machine) heal() {
	leader := n.vitals.Leader
	n.vitals = fitness.Vitals{}
	n.vitals.Leader = leader
	n.stalled = false
	n.unreached = nil
}

func (m model) each(do func(*machine)) {
	for _, n := range m {
		do(n)
	}
}

func (m model) split(a, b int) {
	m[a].unreached = append(m[a].unreached, m[b].name)
	m[b].unreached = append(m[b].unreached, m[a].name)
}

func (n *machine) want(t *testing.T, state fitness.State, cause fitness.Cause) {
	t.Helper()
	if n.verdict.State != state || n.verdict.Fault.Cause != cause {
		t.Fatalf("%s has the verdict %+v, want state %d because %q", n.name, n.verdict, state, cause)
	}
}

func stall(n *machine)       { n.stalled = true }
func slowDown(n *machine)    { n.vitals.Sync = 500 * time.Millisecond }
func loseLog(n *machine)     { n.vitals.Lapsed = time.Hour }
func loseVendors(n *machine) { n.vitals.Vendors = errFault }
func fillDisk(n *machine)    { n.vitals.Full = errFault }
func damage(n *machine)      { n.vitals.Damaged = errFault }

func TestOneFaultyNodeStepsAsideAndReturns(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault   func(model)
		node    int
		seconds int
		state   fitness.State
		cause   fitness.Cause
	}{
		"stalled leader":   {func(m model) { stall(m[0]) }, 0, 2, fitness.CutOff, fitness.DiskStalled},
		"stalled follower": {func(m model) { stall(m[1]) }, 1, 9, fitness.CutOff, fitness.DiskStalled},
		"slow disk":        {func(m model) { slowDown(m[0]) }, 0, 9, fitness.CutOff, fitness.DiskSlow},
		"disk errors":      {func(m model) { m[1].vitals.SyncErr = errFault }, 1, 1, fitness.CutOff, fitness.WriteFailed},
		"full disk":        {func(m model) { fillDisk(m[1]) }, 1, 1, fitness.Aside, fitness.DiskFull},
		"no vendors":       {func(m model) { loseVendors(m[1]) }, 1, 1, fitness.Aside, fitness.NoVendors},
		"no log":           {func(m model) { loseLog(m[1]) }, 1, 5, fitness.Aside, fitness.NoLog},
		"one route":        {func(m model) { m.split(0, 1) }, 1, 5, fitness.Aside, fitness.Partitioned},
		"two routes":       {func(m model) { m.split(0, 1); m.split(0, 2) }, 0, 6, fitness.Aside, fitness.Partitioned},

		"full disk while a node is down": {func(m model) { fillDisk(m[1]); m[2].down = true }, 1, 1, fitness.Aside, fitness.DiskFull},
		"full disk beside release 1.5":   {func(m model) { fillDisk(m[1]); m[0].old, m[2].old = true, true }, 1, 1, fitness.Aside, fitness.DiskFull},
	} {
		for _, size := range []int{3, 5} {
			t.Run(fmt.Sprint(name, " of ", size), func(t *testing.T) {
				t.Parallel()
				m := newModel(size)
				c.fault(m)
				for _, d := range []time.Duration{time.Duration(c.seconds) * time.Second, 2 * time.Minute} {
					m.run(d)
					m[c.node].want(t, c.state, c.cause)
				}
				m.each((*machine).heal)
				m.run(20 * time.Second)
				m[c.node].want(t, fitness.Fit, "")
				moves := 0
				m.each(func(n *machine) { moves += n.moves + n.restarts })
				if moves != 1 {
					t.Errorf("%d moves and restarts, want 1", moves)
				}
			})
		}
	}
}

func TestNoNodeStepsAsideUnlessOthersCanDoBetter(t *testing.T) {
	t.Parallel()
	briefly := func(m model, d time.Duration) {
		m.run(d)
		m.each((*machine).heal)
	}
	for name, fault := range map[string]func(model){
		"all disks stall":             func(m model) { m.each(stall) },
		"all disks stall, one by one": func(m model) { m.each(func(n *machine) { stall(n); m.run(500 * time.Millisecond) }) },
		"the leader recovers last": func(m model) {
			m.each(stall)
			m.run(time.Minute)
			m[1:].each((*machine).heal)
			briefly(m, 500*time.Millisecond)
		},
		"all disks are slow":           func(m model) { m.each(slowDown) },
		"the others are nearly slow":   func(m model) { m.each(func(n *machine) { n.vitals.Sync = 150 * time.Millisecond }); slowDown(m[0]) },
		"all disks are full":           func(m model) { m.each(fillDisk) },
		"the log is overloaded":        func(m model) { m.each(loseLog) },
		"two nodes reach no vendor":    func(m model) { m[:2].each(loseVendors) },
		"two disks stall":              func(m model) { m[:2].each(stall) },
		"two replicas are damaged":     func(m model) { m[:2].each(damage) },
		"slow while a node is down":    func(m model) { slowDown(m[0]); m[2].down = true },
		"damaged while a node is down": func(m model) { damage(m[0]); m[2].down = true },
		"a stall beside release 1.5":   func(m model) { stall(m[0]); m[2].old = true },
		"alone":                        func(m model) { loseLog(m[0]); m[1].down, m[2].down = true, true },
		"a process was paused":         func(m model) { m[0].vitals.Sync = time.Minute; briefly(m, fitness.Tick) },
		"a follower stalls briefly":    func(m model) { stall(m[1]); briefly(m, 5*time.Second) },
		"a route reconnects":           func(m model) { m.split(1, 2); briefly(m, 3*time.Second) },
	} {
		m := newModel(3)
		fault(m)
		m.run(2 * time.Minute)
		for _, n := range m {
			if n.moves > 0 {
				t.Errorf("%s: %s has stepped aside: %+v", name, n.name, n.verdict)
			}
		}
	}
}

func TestAFaultThatComesAndGoesSeldomMovesShards(t *testing.T) {
	t.Parallel()
	for pause, want := range map[time.Duration]int{10 * time.Second: 1, 25 * time.Second: 2, 3 * time.Minute: 5} {
		for _, fault := range []func(*machine){stall, loseVendors} {
			m := newModel(3)
			for range 12 {
				fault(m[0])
				m.run(3 * time.Second)
				m[0].heal()
				m.run(pause)
			}
			if m[0].moves != want {
				t.Errorf("12 faults, %v apart, moved the shards %d times, want %d", pause, m[0].moves, want)
			}
			m.run(5 * time.Minute)
			m[0].want(t, fitness.Fit, "")
		}
	}
}

func TestASlowNodeRejoinsTheLogWhenItIsNeeded(t *testing.T) {
	t.Parallel()
	for name, need := range map[string]func(model){
		"another node stops":      func(m model) { m[2].down = true },
		"the others cannot write": func(m model) { m[1:].each(loseLog) },
	} {
		m := newModel(3)
		slowDown(m[0])
		m.run(time.Minute)
		m[0].want(t, fitness.CutOff, fitness.DiskSlow)
		need(m)
		m.run(2 * time.Second)
		if m[0].verdict.State == fitness.CutOff {
			t.Errorf("%s: the slow node is still cut off", name)
		}
	}
}

func TestAReturningNodeCatchesUpBeforeItTakesShards(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(model){
		"it has caught up": func(m model) { m[0].heal() },
		"the others stop":  func(m model) { m[1].down, m[2].down = true, true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModel(3)
			slowDown(m[0])
			m.run(time.Minute)
			m[0].heal()
			m[0].vitals.Behind = true
			m.run(time.Minute)
			m[0].want(t, fitness.Aside, fitness.DiskSlow)
			end(m)
			m.run(2 * time.Second)
			m[0].want(t, fitness.Fit, "")
		})
	}
}

func TestAStoppedReplicaRestartsOnceItsDiskWorks(t *testing.T) {
	t.Parallel()
	for _, faulty := range []int{1, 3} {
		m := newModel(3)
		expect := func(after time.Duration, restarts int) {
			t.Helper()
			m.run(after)
			if m[0].restarts != restarts {
				t.Fatalf("with %d faulty nodes: %d restarts, want %d", faulty, m[0].restarts, restarts)
			}
		}
		stop := func(n *machine) { n.vitals.Stopped = errFault }
		m[:faulty].each(stop)
		m[:faulty].each(fillDisk)
		expect(2*time.Minute, 0)
		m.each(func(n *machine) { n.vitals.Full = nil })
		expect(16*time.Second, 1)
		m[0].want(t, fitness.Fit, "")

		for range 600 { // each restart is followed by the same error
			m[:faulty].each(stop)
			m.run(time.Second)
		}
		if m[0].restarts > 7 {
			t.Errorf("with %d faulty nodes: %d restarts in ten minutes", faulty, m[0].restarts)
		}
	}
}

func TestADamagedNodeRestarts(t *testing.T) {
	t.Parallel()
	m := newModel(3)
	damage(m[1])
	m.run(2 * time.Second)
	if m[1].restarts != 1 {
		t.Errorf("%d restarts, want 1", m[1].restarts)
	}
}
