// Package window limits the rate of requests per key, such as per source address.
package window

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
)

// maxWindows limits how many keys are tracked at the same time. A window takes about 350 bytes.
const maxWindows = 20_000

// Counter is a set of sliding-window rate limiters, one per key. It is safe for concurrent use.
type Counter[K comparable] struct {
	per time.Duration

	mu  sync.Mutex
	all map[K]*window
}

type window struct {
	delivery.Window
	limit int
	used  time.Time
}

// New returns a Counter whose windows have the given length.
func New[K comparable](per time.Duration) *Counter[K] {
	return &Counter[K]{per: per, all: map[K]*window{}}
}

// Allow counts one request for key and returns true. If the limit is reached, it returns false and the time
// until the next request is allowed. Changing the limit starts a new window.
func (w *Counter[K]) Allow(key K, limit int, now time.Time) (ok bool, after time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	win := w.all[key]
	if win == nil || win.limit != limit {
		win = w.open(key, limit, now)
	}
	win.used = now
	return win.Allow(now)
}

// Add counts n requests that another node allowed age ago.
func (w *Counter[K]) Add(key K, limit, n int, age time.Duration, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	win := w.all[key]
	if win == nil {
		win = w.open(key, limit, now)
	}
	win.used = now
	win.Add(now, age, n)
}

// Count returns the number of requests for key that are still inside the window.
func (w *Counter[K]) Count(key K, now time.Time) (sum int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if win := w.all[key]; win != nil {
		win.Counts(now, func(_ time.Duration, n int) { sum += n })
	}
	return sum
}

// Each calls fn for every count that is still inside its window.
func (w *Counter[K]) Each(now time.Time, fn func(key K, limit, n int, age time.Duration)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, win := range w.all {
		win.Counts(now, func(age time.Duration, n int) { fn(key, win.limit, n, age) })
	}
}

func (w *Counter[K]) open(key K, limit int, now time.Time) *window {
	if w.all[key] == nil && len(w.all) >= maxWindows {
		w.makeRoom(now)
	}
	win := &window{Window: delivery.NewWindow(limit, w.per), limit: limit}
	w.all[key] = win
	return win
}

// makeRoom deletes expired windows, and then arbitrary ones until a tenth of the capacity is free.
func (w *Counter[K]) makeRoom(now time.Time) {
	maps.DeleteFunc(w.all, func(_ K, win *window) bool { return now.Sub(win.used) > w.per+w.per/30 })
	spare := len(w.all) - maxWindows*9/10
	for key := range w.all {
		if spare <= 0 {
			return
		}
		delete(w.all, key)
		spare--
	}
}

// Network returns the key for a source address. IPv6 addresses are grouped by /64, the least that a customer gets.
func Network(a netip.Addr) netip.Addr {
	if a.Is6() {
		p, _ := a.Prefix(64)
		return p.Addr()
	}
	return a
}
