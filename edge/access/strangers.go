package access

import (
	"cmp"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/wedsync/wedsync/edge/problem"
)

// Limits on the bytes buffered for unauthenticated senders, in total and per address.
const (
	maxStrange     = 64 << 20       // total bytes of memory for unauthenticated requests; if exceeded: strangers_limited
	maxStrangeEach = maxStrange / 4 // bytes of memory for one address's unauthenticated requests; if exceeded: strangers_limited
)

// Strangers limits the memory used by requests and messages whose senders have not authenticated yet. All
// endpoints share one limit. It is safe for concurrent use.
type Strangers struct {
	source  func(*http.Request) netip.Addr
	refused prometheus.Counter

	mu   sync.Mutex
	used int
	each map[netip.Addr]int
}

// NewStrangers returns a limiter that uses source to find each request's address (see [Source]). It registers
// its metrics with reg, unless reg is nil.
func NewStrangers(source func(*http.Request) netip.Addr, reg prometheus.Registerer) *Strangers {
	auto := promauto.With(reg)
	s := &Strangers{source: source, each: map[netip.Addr]int{}, refused: auto.NewCounter(prometheus.CounterOpts{
		Name: "wedsync_strangers_refused_total", Help: "Requests and connections rejected because too much data was buffered for unauthenticated senders.",
	})}
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_strangers_bytes", Help: "Bytes buffered for senders that have not yet presented a key, token or signature.",
	}, func() float64 {
		s.mu.Lock()
		defer s.mu.Unlock()
		return float64(s.used)
	})
	return s
}

// Receive wraps the request's body so that the bytes read count toward the limit until [Stranger.Known] is called.
func (s *Strangers) Receive(r *http.Request) *Stranger {
	st := &Stranger{ReadCloser: r.Body, all: s, r: r}
	r.Body = st
	return st
}

// Stranger is the body of a request whose sender has not authenticated yet.
type Stranger struct {
	io.ReadCloser
	all *Strangers

	// Guarded by all.mu.
	r     *http.Request // nil once from is set
	from  netip.Addr
	used  int
	known bool
}

// StrangerOf returns the request's Stranger, or nil if its body is not being counted.
func StrangerOf(r *http.Request) *Stranger {
	st, _ := r.Body.(*Stranger)
	return st
}

// Read reads the body. It fails with a [*problem.Problem] if the limit is exceeded.
func (st *Stranger) Read(p []byte) (int, error) {
	n, err := st.ReadCloser.Read(p)
	if refused := st.Take(n); refused != nil {
		return 0, refused
	}
	return n, err
}

// Take reserves n bytes. It fails with a [*problem.Problem] if that would exceed the limit.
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
	if s.used+n > maxStrange || s.each[st.from]+n > maxStrangeEach {
		s.refused.Inc()
		return problem.New(problem.StrangersLimited, "the node is receiving too much unauthenticated traffic; try again").After(time.Second)
	}
	if n > 0 {
		st.used, s.used, s.each[st.from] = st.used+n, s.used+n, s.each[st.from]+n
	}
	return nil
}

// Known releases the reserved bytes and stops counting. Call it when the sender has authenticated, or when
// its data is no longer in memory.
func (st *Stranger) Known() {
	if st == nil {
		return
	}
	s := st.all
	s.mu.Lock()
	defer s.mu.Unlock()
	if st.known = true; st.used == 0 {
		return
	}
	s.used -= st.used
	if s.each[st.from] -= st.used; s.each[st.from] == 0 {
		delete(s.each, st.from)
	}
	st.used = 0
}

// Source returns a function that finds a request's client address. The function follows X-Forwarded-For from
// the right, past the trusted proxies. All audit records and per-address limits use this address.
func Source(trusted []netip.Prefix) func(r *http.Request) netip.Addr {
	return func(r *http.Request) netip.Addr {
		from, _ := netip.ParseAddr(withoutPort(r.RemoteAddr))
		hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
		behind := func(p netip.Prefix) bool { return p.Contains(from.Unmap()) }
		for i := len(hops) - 1; i >= 0 && slices.ContainsFunc(trusted, behind); i-- {
			hop, err := netip.ParseAddr(strings.TrimSpace(hops[i]))
			if err != nil {
				break
			}
			from = hop
		}
		return from.Unmap().WithZone("")
	}
}

// Loopback reports whether a host, with or without a port, is the local machine. Browsers trust such hosts
// without TLS.
func Loopback(host string) bool {
	host = withoutPort(host)
	addr, _ := netip.ParseAddr(strings.Trim(host, "[]"))
	return host == "localhost" || strings.HasSuffix(host, ".localhost") || addr.IsLoopback()
}

func withoutPort(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return cmp.Or(host, address)
}
