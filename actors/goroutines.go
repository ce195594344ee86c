package actors

import "sync/atomic"

// restingMost is the maximum number of idle goroutines in the pool.
const restingMost = 64

// goroutines is a pool that runs actors and workers. Reusing a goroutine avoids growing a new stack for every task.
// It implements actor.Dispatcher.
type goroutines struct {
	tasks   chan func()
	resting atomic.Int32
	over    atomic.Bool
}

func newGoroutines() *goroutines { return &goroutines{tasks: make(chan func())} }

// Schedule runs do on a pooled or new goroutine and returns immediately.
func (g *goroutines) Schedule(do func()) {
	select {
	case g.tasks <- do:
	default:
		go g.run(do)
	}
}

// throughput is the number of messages that an actor processes before it yields.
const throughput = 300

// Throughput implements actor.Dispatcher.
func (g *goroutines) Throughput() int { return throughput }

func (g *goroutines) run(do func()) {
	for do != nil {
		do()
		if g.resting.Add(1) > restingMost || g.over.Load() {
			g.resting.Add(-1)
			return
		}
		do = <-g.tasks
		g.resting.Add(-1)
	}
}

// stop ends the idle goroutines. Busy ones exit when they finish their task.
func (g *goroutines) stop() {
	g.over.Store(true)
	for g.resting.Load() > 0 {
		select {
		case g.tasks <- nil:
		default:
		}
	}
}
