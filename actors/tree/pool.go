package tree

import "sync"

// maxIdleGoroutines is the maximum number of idle goroutines in the pool. A call keeps its goroutine until the wedding has the
// result, so a busy node's need for goroutines varies by hundreds.
const maxIdleGoroutines = 1024

// pool reuses goroutines for actors and workers, which avoids growing a new stack for every task. It implements actor.Dispatcher.
type pool struct {
	mu      sync.Mutex
	idle    []chan func() // the last is reused first, because its stack is still large and in the processor's cache
	stopped bool
}

// Schedule runs do on a pooled or new goroutine and returns immediately.
func (p *pool) Schedule(do func()) {
	if tasks := p.take(); tasks != nil {
		tasks <- do
	} else {
		go p.run(do)
	}
}

// throughput is the number of messages that an actor processes before it yields.
const throughput = 300

// Throughput implements actor.Dispatcher.
func (p *pool) Throughput() int { return throughput }

func (p *pool) run(do func()) {
	tasks := make(chan func(), 1)
	for do != nil {
		do()
		if !p.put(tasks) {
			return
		}
		do = <-tasks
	}
}

// take removes an idle goroutine and returns its channel, or nil if there is none.
func (p *pool) take() (tasks chan func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		tasks, p.idle = p.idle[last], p.idle[:last]
	}
	return tasks
}

// put adds an idle goroutine. It returns false if the goroutine must exit instead.
func (p *pool) put(tasks chan func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped || len(p.idle) >= maxIdleGoroutines {
		return false
	}
	p.idle = append(p.idle, tasks)
	return true
}

// Stop ends the idle goroutines. Busy ones exit when they finish their task.
func (p *pool) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, tasks := range p.idle {
		close(tasks)
	}
	p.idle = nil
	p.stopped = true
}
