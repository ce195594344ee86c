package datadir

import (
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"
)

// overdue is the age at which a sync that is still running replaces the earlier measurements.
const overdue = 500 * time.Millisecond

// Probe measures a disk with writes of its own. The zero value is ready to use. Result may be called during Sync.
type Probe struct {
	mu      sync.Mutex
	started time.Time // zero between syncs
	recent  [3]time.Duration
	syncs   int
	err     error
}

// Sync rewrites and syncs the directory's lock file, which needs no new space, and returns the time that took.
func (p *Probe) Sync(d *Dir, fsync func(*os.File) error) time.Duration {
	started := time.Now()
	p.mu.Lock()
	p.started = started
	p.mu.Unlock()

	_, err := d.lock.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	if err == nil {
		err = fsync(d.lock)
	}
	took := time.Since(started)

	p.mu.Lock()
	p.started = time.Time{}
	p.err = err
	p.mu.Unlock()
	took = max(took-schedulingDelay(), 0)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.recent[p.syncs%len(p.recent)] = took
	p.syncs++
	return took
}

// schedulingDelay measures how long a goroutine waits for a processor, as it does after a system call.
func schedulingDelay() time.Duration {
	began := time.Now()
	runtime.Gosched()
	return time.Since(began)
}

// Result returns the time of the fastest recent sync, or the age of an overdue one, and the error of the last sync.
func (p *Probe) Result() (time.Duration, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	took := slices.Min(p.recent[:])
	if age := time.Since(p.started); !p.started.IsZero() && age >= overdue {
		took = max(took, age)
	}
	return took, p.err
}
