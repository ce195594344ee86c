package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// startProxy starts a proxy for target on a free port of the host. It stops with the current section.
func (s *stage) startProxy(target string) *toxiproxy.Proxy {
	server := toxiproxy.NewServer(toxiproxy.NewMetricsContainer(prometheus.NewRegistry()), zerolog.Nop())
	p := toxiproxy.NewProxy(server, target, s.net.host()+":0", target)
	if err := p.Start(); err != nil {
		must.Failf("starting a proxy for %s: %w", target, err)
	}
	s.Cleanup(p.Stop)
	return p
}

// delayLog adds 200 ms to the round trip of log traffic between nodes. The kernel may lack netem, so the
// connections are redirected through one proxy per node.
func delayLog(s *stage) []int {
	defer s.Section()()
	var rules []string
	for i := range s.cores {
		p := s.startProxy(s.net.addr(i) + ":7947")
		for _, stream := range []string{"upstream", "downstream"} {
			must.Get(p.Toxics.AddToxicJson(strings.NewReader(fmt.Sprintf(`{"type":"latency","stream":%q,"attributes":{"latency":100}}`, stream))))
		}
		rules = append(rules, "ip daddr "+s.net.addr(i)+" tcp dport 7947 dnat to "+p.Listen)
	}
	defer s.net.redirect(s.allCores(), nil)
	s.net.redirect(s.allCores(), rules)
	// Redirects apply only to new connections, so reset the existing ones.
	s.filtered(s.allCores(), []string{"tcp dport 7947 reject with tcp reset", "tcp sport 7947 reject with tcp reset"}, nil, 500*time.Millisecond)
	s.Sleep(12 * time.Second)
	return s.all()
}
