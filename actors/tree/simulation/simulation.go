package simulation

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
)

// Result is the outcome of a run.
type Result struct {
	Findings []string       // the violations; empty if the run is clean
	Counts   map[string]int // how often each fault and each state transition occurred
}

// Run simulates one seed.
func Run(seed uint64) Result { return Trace(seed, nil) }

// Trace is like Run, but also writes a line for each step to out, unless out is nil.
func Trace(seed uint64, out io.Writer) (result Result) {
	w := &world{random: rand.New(rand.NewPCG(seed, 0)), out: out, power: &process{}, fifo: map[path]time.Duration{}}
	w.result.Counts = map[string]int{}
	defer func() {
		if p := recover(); p != nil {
			w.fail("panic: %v\n%s", p, debug.Stack())
		}
		result = w.result
	}()
	w.setUp()
	if seed%weddingEvery == 0 && !w.Calm {
		w.addWeddings()
	}
	w.scheduleFaults()
	w.run()
	w.judge()
	return w.result
}

// A run that exceeds these bounds does not settle. Clean runs stay far below them.
const (
	timeBound = time.Hour
	stepBound = 500_000
)

// world is the state of one run.
type world struct {
	scenario
	random *rand.Rand
	out    io.Writer
	result Result

	now    time.Duration
	timers []timer // the next one is last
	serial uint64  // numbers the Inboxes

	power        *process // everything that a power cut stops
	nodes        [3]*process
	shards       []*shard
	integrations []*integration
	log          log
	fifo         map[path]time.Duration // when the latest message on each path arrives

	effects  int                    // counts the calls and writes that have taken effect
	ambushes map[int][]func(*shard) // faults, by the effect that starts them

	published []*publication
	parcels   map[string]*parcel // by delivery ID
	receipts  []checker.Receipt
	disrupted bool // a fault has occurred that may cause duplicates

	keepers []*keeper
	arrived map[holding]event.Fact   // the value that arrived last
	seen    map[holding][]event.Fact // all values that have arrived
}

// process is something that can be stopped, together with its timers and its children. A nil process never stops.
type process struct {
	parent  *process
	stopped bool
}

func (p *process) child() *process { return &process{parent: p} }

func (p *process) alive() bool { return p == nil || !p.stopped && p.parent.alive() }

type timer struct {
	at      time.Duration
	process *process
	fire    func()
}

// after calls fire after a delay, unless p has stopped by then. Timers with the same time fire in the order in which they
// were set.
func (w *world) after(p *process, delay time.Duration, fire func()) {
	at := w.now + max(delay, 0)
	i, _ := slices.BinarySearchFunc(w.timers, at, func(t timer, at time.Duration) int { return cmp.Compare(at, t.at) })
	w.timers = slices.Insert(w.timers, i, timer{at, p, fire})
}

// alarm is a timer that can be moved to an earlier time.
type alarm struct {
	at  time.Time
	set bool
}

// wake calls fire at the given time, unless the alarm is already set to go off by then.
func (w *world) wake(p *process, a *alarm, at time.Time, fire func()) {
	if a.set && !a.at.After(at) {
		return
	}
	*a = alarm{at, true}
	w.after(p, at.Sub(w.clock()), func() {
		if a.set && a.at.Equal(at) {
			a.set = false
			fire()
		}
	})
}

// run fires timers until none is left, or until there is a finding.
func (w *world) run() {
	for steps := 0; len(w.timers) > 0 && len(w.result.Findings) == 0; steps++ {
		t := w.timers[len(w.timers)-1]
		w.timers = w.timers[:len(w.timers)-1]
		if w.now = t.at; w.now > timeBound || steps > stepBound {
			w.fail("the run has not settled after %d steps", steps)
		} else if t.process.alive() {
			t.fire()
		}
	}
}

// instant converts a virtual time. The run starts at midnight, so the checker's times match the trace.
func instant(d time.Duration) time.Time { return time.Unix(20_000*86_400, int64(d)).UTC() }

func (w *world) clock() time.Time { return instant(w.now) }

func (w *world) chance(p float64) bool { return p > 0 && w.random.Float64() < p }

// upTo returns a positive duration of at most limit. Short durations are more likely.
func (w *world) upTo(limit time.Duration) time.Duration {
	x := w.random.Float64()
	return 1 + time.Duration(x*x*float64(limit))
}

func pick[T any](w *world, options ...T) T { return options[w.random.IntN(len(options))] }

const timeLayout = "15:04:05.000000"

// note counts an occurrence and traces it.
func (w *world) note(what string, who fmt.Stringer, details ...any) {
	w.result.Counts[what]++
	if w.out == nil {
		return
	}
	name := ""
	if who != nil {
		name = who.String()
	}
	fmt.Fprintf(w.out, "%s %-12s %s", w.clock().Format(timeLayout), name, what)
	for _, d := range details {
		fmt.Fprint(w.out, " ", describe(d))
	}
	fmt.Fprintln(w.out)
}

// disrupt notes a fault that may cause duplicates.
func (w *world) disrupt(what string, who fmt.Stringer, details ...any) {
	w.disrupted = true
	w.note(what, who, details...)
}

func (w *world) fail(format string, args ...any) {
	w.result.Findings = append(w.result.Findings, "at "+w.clock().Format(timeLayout)+", "+fmt.Sprintf(format, args...))
}
