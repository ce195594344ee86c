package main

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// vendor accepts every signed webhook and records its arrival time.
type vendor struct {
	sink     rig.Sink
	url      string // of its first host
	taken    *counter
	noting   atomic.Bool  // if set, arrivals are recorded
	repeated atomic.Int64 // duplicates, if arrivals are recorded; not included in taken
	delay    atomic.Int64 // nanoseconds between a request and its response
	broken   atomic.Bool  // if set, paths under /stuck get status 503
	mu       sync.Mutex
	arrived  map[string]time.Time // first arrival by event ID
	awaited  sync.Map             // a *counter of calls, by event ID

	arrivals     atomic.Pointer[arrivals]      // if set, it sees each accepted call
	integrations int                           // the number of integrations on the node
	release      atomic.Pointer[chan struct{}] // each accepted delivery frees one slot of this window
}

func (b *bench) startVendor() *vendor {
	v := &vendor{taken: newCounter(1), arrived: map[string]time.Time{}, integrations: 1}
	b.Cleanup(v.sink.Close)
	v.url = v.addHost()
	return v
}

// addHost serves the vendor on one more port, which a node counts as another host, and returns its URL.
func (v *vendor) addHost() string {
	return must.Get(v.sink.Webhooks(func(c *rig.Call) int {
		status := v.answer(c)
		c.Delay(time.Duration(v.delay.Load()))
		return status
	}))
}

func (v *vendor) answer(c *rig.Call) (status int) {
	now := time.Now()
	switch {
	case !c.Signed:
		return http.StatusUnauthorized
	case c.Method == http.MethodPost && strings.HasPrefix(c.Path, "/stuck") && v.broken.Load():
		return http.StatusServiceUnavailable
	case v.noting.Load() && !v.note(c.EventID, now):
		v.repeated.Add(1)
		return http.StatusOK
	}
	if room := v.release.Load(); room != nil {
		<-*room
	}
	v.taken.increment()
	if a := v.arrivals.Load(); a != nil {
		a.observe(c)
	}
	awaited, _ := v.awaited.Load(c.EventID)
	if calls, ok := awaited.(*counter); ok {
		calls.increment()
	}
	return http.StatusOK
}

// note records an event's arrival time, and reports whether the event is new.
func (v *vendor) note(id string, now time.Time) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, known := v.arrived[id]
	if !known {
		v.arrived[id] = now
	}
	return !known
}

// at returns when an event first arrived, or the zero time.
func (v *vendor) at(id string) time.Time {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.arrived[id]
}

// mailSink is a mail server that only counts.
type mailSink struct {
	rig.Sink
	port  uint16
	mails *counter
}

func (b *bench) startMailSink() *mailSink {
	s := &mailSink{mails: newCounter(1)}
	b.Cleanup(s.Close)
	s.port = must.Get(s.Mail(s.mails.increment)).Port()
	return s
}
