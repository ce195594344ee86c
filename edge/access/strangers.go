package access

import (
	"errors"
	"io"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/edge/problem"
)

// What is held in memory of all strangers together, and of those of one address.
const (
	maxStrange     = 64 << 20
	maxStrangeEach = maxStrange / 4
)

// Strangers bounds what is held of requests and messages whose senders have not shown yet who they are: all share one
// bound, whichever door they come to. It is safe for concurrent use.
type Strangers struct {
	source  func(*http.Request) netip.Addr
	refused prometheus.Counter

	mu   sync.Mutex
	held int
	each map[netip.Addr]int
}

// NewStrangers returns a bound that goes by where requests come from; see Source. Its metrics go to reg, if there is one.
func NewStrangers(source func(*http.Request) netip.Addr, reg prometheus.Registerer) (*Strangers, error) {
	s := &Strangers{source: source, each: map[netip.Addr]int{}, refused: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "wedsync_strangers_refused_total", Help: "Requests and connections rejected because too much data was buffered for unauthenticated senders.",
	})}
	if reg == nil {
		return s, nil
	}
	return s, errors.Join(reg.Register(s.refused), reg.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_strangers_bytes", Help: "Bytes buffered for senders that have not yet presented a key, token or signature.",
	}, func() float64 {
		s.mu.Lock()
		defer s.mu.Unlock()
		return float64(s.held)
	})))
}

// Receive has the request's body counted from now on, until its sender is Known.
func (s *Strangers) Receive(r *http.Request) *Stranger {
	st := &Stranger{ReadCloser: r.Body, all: s, r: r}
	r.Body = st
	return st
}

// Stranger is the sender of a request, as its body.
type Stranger struct {
	io.ReadCloser
	all *Strangers

	// Guarded by all.mu.
	r     *http.Request // nil: where it comes from is known
	from  netip.Addr
	held  int
	known bool
}

// StrangerOf returns who sent the request, or nil where nobody counts.
func StrangerOf(r *http.Request) *Stranger {
	st, _ := r.Body.(*Stranger)
	return st
}

// Read reads the body. It fails with a *problem.Problem where there is no room for more.
func (st *Stranger) Read(p []byte) (int, error) {
	n, err := st.ReadCloser.Read(p)
	if refused := st.Take(n); refused != nil {
		return 0, refused
	}
	return n, err
}

// Take counts bytes that are about to be held. It fails with a *problem.Problem where there is no room for them.
func (st *Stranger) Take(n int) error {
	if st == nil {
		return nil
	}
	s := st.all
	s.mu.Lock()
	defer s.mu.Unlock()
	if st.known {
		return nil
	}
	if st.r != nil {
		st.from, st.r = s.source(st.r), nil
	}
	if s.held+n > maxStrange || s.each[st.from]+n > maxStrangeEach {
		s.refused.Inc()
		return problem.New(problem.StrangersLimited, "the node is receiving too much unauthenticated traffic; try again").After(time.Second)
	}
	if n > 0 {
		st.held, s.held, s.each[st.from] = st.held+n, s.held+n, s.each[st.from]+n
	}
	return nil
}

// Known gives back what was counted and counts no more: the sender has shown who it is, or nothing of it is held.
func (st *Stranger) Known() {
	if st == nil {
		return
	}
	s := st.all
	s.mu.Lock()
	defer s.mu.Unlock()
	if st.known = true; st.held == 0 {
		return
	}
	s.held -= st.held
	if s.each[st.from] -= st.held; s.each[st.from] == 0 {
		delete(s.each, st.from)
	}
	st.held = 0
}
