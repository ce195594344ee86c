package bystander_test

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// mark is a word that, followed by a number, identifies a request in the text that arrives.
type mark string

const (
	noteMark mark = "Note"
	editMark mark = "Barn" // an edit replaces the earlier ones, which may therefore be skipped
	chatMark mark = "Hello"
	formMark mark = "Menu"
)

func (m mark) text(n int) string { return string(m) + strconv.Itoa(n) }

// feed follows one kind of the bystander's requests to one destination. It is safe for concurrent use.
type feed struct {
	name    string
	mark    mark
	pattern *regexp.Regexp
	sent    *atomic.Int64 // see stage.sent

	mu       sync.Mutex
	requests []*request // by number
	order    []int      // the numbers in the order of their first arrival
}

type request struct {
	began, arrived moment
	refused        bool
}

// moment is a time, and the number of the strangers' deliveries that had arrived by then.
type moment struct {
	at   time.Time
	sent int
}

func (r *request) hasArrived() bool { return !r.arrived.at.IsZero() }

func (r *request) pending() bool { return !r.refused && !r.hasArrived() }

// passed returns how many of the strangers' deliveries arrived while the request was pending.
func (r *request) passed() int { return r.arrived.sent - r.began.sent }

// waitedMostlySince reports whether the request was pending for three quarters of the time from start to its arrival.
func (r *request) waitedMostlySince(start time.Time) bool {
	return r.arrived.at.Sub(r.began.at) >= r.arrived.at.Sub(start)*3/4
}

func (s *stage) newFeed(name string, m mark) *feed {
	return &feed{name: name, mark: m, pattern: regexp.MustCompile(string(m) + `(\d+)`), sent: &s.sent}
}

func (f *feed) now() moment { return moment{time.Now(), int(f.sent.Load())} }

// begin adds the next request.
func (f *feed) begin() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requests = append(f.requests, &request{began: f.now()})
}

func (f *feed) refuse(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requests[n].refused = true
}

// receive notes the arrival of the newest request that a body names, if any. A message about an edit also names the former value.
func (f *feed) receive(body []byte) {
	body = bytes.ReplaceAll(body, []byte("=\r\n"), nil) // a mail's soft line breaks
	n := -1
	for _, match := range f.pattern.FindAllSubmatch(body, -1) {
		number, _ := strconv.Atoi(string(match[1]))
		n = max(n, number)
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if n < 0 || n >= len(f.requests) || slices.Contains(f.order, n) {
		return
	}
	f.order = append(f.order, n)
	first := n
	if f.mark == editMark {
		first = 0
	}
	for _, r := range f.requests[first : n+1] {
		if !r.hasArrived() {
			r.arrived = f.now()
		}
	}
}

// counts returns the number of requests, and how many of them are on their way.
func (f *feed) counts() (all, pending int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.requests {
		if r.pending() {
			pending++
		}
	}
	return len(f.requests), pending
}

// measured returns the requests except the first, which precedes the disturbance. Those that are pending count as arriving now.
func (f *feed) measured() (requests []request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.requests[1:] {
		switch {
		case r.hasArrived():
			requests = append(requests, *r)
		case r.pending():
			requests = append(requests, request{began: r.began, arrived: f.now()})
		}
	}
	return requests
}

func (f *feed) longestWait() (longest time.Duration) {
	for _, r := range f.measured() {
		longest = max(longest, r.arrived.at.Sub(r.began.at))
	}
	return longest.Round(time.Millisecond)
}

// check reports the requests that were reordered, or kept behind the strangers' backlog.
func (f *feed) check(t *testing.T, trouble trouble) {
	t.Helper()
	f.mu.Lock()
	if !slices.IsSorted(f.order) {
		t.Errorf("%s: arrived in the order %v", f.name, f.order)
	}
	f.mu.Unlock()

	passed, behind, duringBacklog := 0, 0, false
	requests := f.measured()
	for _, r := range requests {
		passed = max(passed, r.passed())
		if !trouble.bursts || r.waitedMostlySince(requests[0].began.at) {
			behind = max(behind, r.passed())
		}
		duringBacklog = duringBacklog || 0 < r.arrived.sent && r.arrived.sent < trouble.backlog
	}
	t.Logf("%s: the longest wait was %v, and at most %d deliveries passed one", f.name, f.longestWait(), passed)
	switch {
	case trouble.backlog > 0 && behind >= trouble.backlog*3/4:
		t.Errorf("%s: one waited behind %d of a backlog of %d", f.name, behind, trouble.backlog)
	case trouble.active == nil && !duringBacklog:
		t.Errorf("%s: none arrived while the backlog was being sent", f.name)
	}
}
