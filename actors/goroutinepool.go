package actors

import "sync/atomic"

// maxIdleGoroutines is the maximum number of idle goroutines in the pool.
const maxIdleGoroutines = 64

// goroutinePool is a pool that runs actors and workers. Reusing a goroutine avoids growing a new stack for every task.
// It implements actor.Dispatcher.
type goroutinePool struct {
	tasks   chan func()
	idle    atomic.Int32
	stopped atomic.Bool
}

func newGoroutines() *goroutinePool { return &goroutinePool{tasks: make(chan func())} }

// Schedule runs do on a pooled or new goroutine and returns immediately.
func (g *goroutinePool) Schedule(do func()) {
	select {
	case g.tasks <- do:
	default:
		go g.run(do)
	}
}

// throughput is the number of messages that an actor processes before it yields.
const throughput = 300

// Throughput implements actor.Dispatcher.
func (g *goroutinePool) Throughput() int { return throughput }

func (g *goroutinePool) run(do func()) {
	for do != nil {
		do()
		if g.idle.Add(1) > maxIdleGoroutines || g.stopped.Load() {
			g.idle.Add(-1)
			return
		}
		do = <-g.tasks
		g.idle.Add(-1)
	}
}

// stop ends the idle goroutines. Busy ones exit when they finish their task.
func (g *goroutinePool) stop() {
	g.stopped.Store(true)
	for g.idle.Load() > 0 {
		select {
		case g.tasks <- nil:
		default:
		}
	}
}
