package tree

import "sync/atomic"

// maxIdleGoroutines is the maximum number of idle goroutines in the pool.
const maxIdleGoroutines = 64

// pool reuses goroutines for actors and workers, which avoids growing a new stack for every task. It implements actor.Dispatcher.
type pool struct {
	tasks   chan func()
	idle    atomic.Int32
	stopped atomic.Bool
}

// newPool returns an empty pool.
func newPool() *pool { return &pool{tasks: make(chan func())} }

// Schedule runs do on a pooled or new goroutine and returns immediately.
func (p *pool) Schedule(do func()) {
	select {
	case p.tasks <- do:
	default:
		go p.run(do)
	}
}

// throughput is the number of messages that an actor processes before it yields.
const throughput = 300

// Throughput implements actor.Dispatcher.
func (p *pool) Throughput() int { return throughput }

func (p *pool) run(do func()) {
	for do != nil {
		do()
		if p.idle.Add(1) > maxIdleGoroutines || p.stopped.Load() {
			p.idle.Add(-1)
			return
		}
		do = <-p.tasks
		p.idle.Add(-1)
	}
}

// Stop ends the idle goroutines. Busy ones exit when they finish their task.
func (p *pool) Stop() {
	p.stopped.Store(true)
	for p.idle.Load() > 0 {
		select {
		case p.tasks <- nil:
		default:
		}
	}
}
