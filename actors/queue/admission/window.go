package admission

import (
	"container/list"
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
)

const (
	// stuckAfter is the age at which work stops counting, so that a failed node or wedding cannot keep a window closed.
	stuckAfter = 3 * time.Second
	// slowAfter is the mean duration of work above which the smallest limit shrinks too.
	slowAfter = 600 * time.Millisecond
	// recent is how long Full and Loaded stay true.
	recent = time.Second
	// smoothing is about the number of tickets from which a window estimates the size and the duration of the next.
	smoothing = 16
)

// Window limits the work in progress to the amount finished during the last period. By Little's law, the limit grows while work
// takes less than a period, and shrinks while it takes longer, whatever the machine's speed.
//
// The callers bound the number of waiting tickets. The methods may be called concurrently.
type Window struct {
	period time.Duration
	least  int // the smallest limit, unless work is slow

	mu       sync.Mutex
	now      time.Time     // when mu was locked
	finished float64       // decays with the period
	typical  float64       // the mean size that Ticket.Resize has reported
	took     time.Duration // the mean time for which a ticket runs
	load     int           // the total size of running
	running  list.List     // of *Ticket, oldest first
	waiting  turns.ByRank[[]*Ticket]
	turns    turns.Turns
	retry    *time.Timer // set while tickets wait, in case all running work is stuck

	fullAt, loadedAt time.Time
}

// NewRouting returns the window for a node's events. Its unit is a delivery, which counts until it waits only for its vendor, a pause or its own limit.
// The period is shorter than a wedding waits for the results of a change, so that they still share one write.
func NewRouting() *Window { return newWindow(300*time.Millisecond, 192) }

// NewSending returns the window for the requests of a node's integrations to their work queues and to weddings.
func NewSending() *Window { return newWindow(250*time.Millisecond, 128) }

func newWindow(period time.Duration, least int) *Window {
	return &Window{period: period, least: least, typical: 1}
}

// Request describes work that needs a ticket.
type Request struct {
	Rank  turns.Rank
	Order uint64 // within a rank, the lowest goes first, and then the first to arrive
	Size  int    // 0 if Ticket.Resize will report it
	Wake  func() // optional; called when the ticket is admitted, and must not block
}

// Enter returns a ticket, which may have to wait.
func (w *Window) Enter(r Request) *Ticket {
	t := &Ticket{window: w, request: r, admitted: make(chan struct{})}
	w.lock()
	defer w.unlock()
	w.enqueue(t)
	return t
}

// TryEnter returns an admitted ticket, or nil if it would have to wait. It saves the caller from finding its rank.
func (w *Window) TryEnter(size int) *Ticket {
	w.lock()
	defer w.unlock()
	if w.queued() > 0 || w.load >= w.limit() {
		return nil
	}
	t := &Ticket{window: w, request: Request{Size: size}}
	w.start(t)
	return t
}

// State describes a window.
type State struct {
	Load, Limit int
	Waiting     int           // tickets
	Wait        time.Duration // an estimate for the last of them
	Full        bool          // work has had to wait recently
	Loaded      bool          // more than half of the window has been in use recently
}

// State returns the window's current state.
func (w *Window) State() State {
	w.lock()
	defer w.unlock()
	return State{
		Load:    w.load,
		Limit:   w.limit(),
		Waiting: w.queued(),
		Wait:    w.took * time.Duration(w.queued()) / time.Duration(max(w.running.Len(), 1)),
		Full:    w.queued() > 0 || w.now.Sub(w.fullAt) < recent,
		Loaded:  w.now.Sub(w.loadedAt) < recent,
	}
}

// ahead returns the number of waiting tickets that have at least the given rank. For light work it leaves out the heavy tickets,
// because light work gets its turns however many those are.
func (w *Window) ahead(lowest turns.Rank) (n int) {
	w.lock()
	defer w.unlock()
	for r := lowest; r <= turns.HighestRank; r++ {
		if lowest.Heavy() || !r.Heavy() {
			n += len(*w.waiting.Of(r))
		}
	}
	return n
}

func (w *Window) limit() int { return max(w.floor(), int(w.finished)) }

// floor returns the smallest limit, which lets an idle node start a burst immediately. On a very slow machine, a fixed
// number would be seconds of work, behind which urgent work waits.
func (w *Window) floor() int {
	speed := float64(slowAfter) / float64(max(w.took, slowAfter))
	return int(float64(w.least) * speed * speed)
}

func (w *Window) queued() (n int) {
	for _, queue := range w.waiting {
		n += len(queue)
	}
	return n
}

// lock locks the window, and brings it up to date.
func (w *Window) lock() {
	w.mu.Lock()
	now := time.Now()
	w.finished *= math.Exp(-float64(now.Sub(w.now)) / float64(w.period))
	w.now = now
	for w.running.Len() > 0 && now.Sub(w.oldest().started) >= stuckAfter {
		w.remove(w.oldest())
	}
}

// unlock admits the tickets that fit, unlocks the window, and wakes them.
func (w *Window) unlock() {
	admitted := w.admit()
	if 2*w.load > w.limit() {
		w.loadedAt = w.now
	}
	if w.queued() > 0 {
		w.fullAt = w.now
		w.scheduleRetry()
	}
	w.mu.Unlock()

	for _, t := range admitted {
		close(t.admitted)
		if t.request.Wake != nil {
			t.request.Wake()
		}
	}
}

func (w *Window) admit() (admitted []*Ticket) {
	for w.load < w.limit() {
		rank, ok := w.turns.NextRank(func(r turns.Rank) bool { return len(*w.waiting.Of(r)) > 0 })
		if !ok {
			break
		}
		t := (*w.waiting.Of(rank))[0]
		w.remove(t)
		w.start(t)
		admitted = append(admitted, t)
	}
	return admitted
}

func (w *Window) scheduleRetry() {
	if w.retry != nil {
		return
	}
	w.retry = time.AfterFunc(w.oldest().started.Add(stuckAfter).Sub(w.now), func() {
		w.lock()
		defer w.unlock()
		w.retry = nil
	})
}

func (w *Window) oldest() *Ticket {
	t, _ := w.running.Front().Value.(*Ticket)
	return t
}

func (w *Window) enqueue(t *Ticket) {
	queue := w.waiting.Of(t.request.Rank)
	at := sort.Search(len(*queue), func(i int) bool { return (*queue)[i].request.Order > t.request.Order })
	*queue = slices.Insert(*queue, at, t)
	t.queued = true
}

func (w *Window) start(t *Ticket) {
	t.size = t.request.Size
	if t.size == 0 {
		t.size = max(1, int(w.typical))
	}
	w.load += t.size
	t.started = w.now
	t.place = w.running.PushBack(t)
}

// remove takes a ticket out of the window, whether it is waiting or running.
func (w *Window) remove(t *Ticket) {
	switch {
	case t.queued:
		queue := w.waiting.Of(t.request.Rank)
		at := slices.Index(*queue, t)
		copy((*queue)[1:], (*queue)[:at]) // removing the first ticket moves no other
		(*queue)[0] = nil
		*queue = (*queue)[1:]
		t.queued = false
	case t.place != nil:
		if took := w.now.Sub(t.started); took < stuckAfter {
			w.took += (took - w.took) / smoothing
		}
		w.running.Remove(t.place)
		w.load -= t.size
		t.place, t.size = nil, 0
	}
}
