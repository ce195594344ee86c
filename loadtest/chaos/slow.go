package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

func newProxies() *toxiproxy.ApiServer {
	return toxiproxy.NewServer(toxiproxy.NewMetricsContainer(prometheus.NewRegistry()), zerolog.Nop())
}

// startProxy starts a proxy for target on a free port of host.
func startProxy(server *toxiproxy.ApiServer, target, host string) *toxiproxy.Proxy {
	p := toxiproxy.NewProxy(server, target, host+":0", target)
	if err := p.Start(); err != nil {
		must.Failf("starting a proxy for %s: %w", target, err)
	}
	return p
}

// delayLog adds 200 ms to the round trip of log traffic between nodes. The kernel may lack netem, so the
// connections are redirected through one proxy per node.
func delayLog(ctx context.Context, s *stage, _ *rand.Rand) []int {
	server := newProxies()
	elsewhere := map[string]string{}
	for i := range s.cores {
		target := s.net.addr(i) + ":7947"
		p := startProxy(server, target, s.net.host())
		defer p.Stop() //nolint:gocritic // all proxies must run until the fault ends
		for _, stream := range []string{"upstream", "downstream"} {
			toxic := fmt.Sprintf(`{"type":"latency","stream":%q,"attributes":{"latency":100}}`, stream)
			if _, err := p.Toxics.AddToxicJson(strings.NewReader(toxic)); err != nil {
				must.Failf("slowing a proxy: %w", err)
			}
		}
		elsewhere[target] = p.Listen
	}
	// Redirects apply only to new connections, so reset the existing ones.
	reset := []string{"tcp dport 7947 reject with tcp reset", "tcp sport 7947 reject with tcp reset"}
	redirect := func(to map[string]string) {
		for i := range s.cores {
			s.net.redirect(context.WithoutCancel(ctx), i, to)
		}
	}
	defer redirect(nil)
	redirect(elsewhere)
	s.filtered(ctx, s.allCores(), reset, nil, 500*time.Millisecond)
	sleep(ctx, 12*time.Second)
	return s.all()
}

// slowDisk limits the log's leader to 30 disk writes a second.
func slowDisk(ctx context.Context, s *stage, _ *rand.Rand) []int {
	leader := s.roles(ctx).leader
	d, pid := s.disks[leader], s.nodes[leader].PID()
	d.slow(pid, 30)
	defer d.slow(pid, 0)
	sleep(ctx, 12*time.Second)
	return []int{leader}
}

// fillDisk fills a node's disk, then frees the space and restarts the node, as an operator would.
func fillDisk(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := rng.IntN(s.cores)
	s.disks[i].fill()
	sleep(ctx, 10*time.Second)
	if s.nodes[i].CheckReady(ctx) == nil {
		must.Failf("%s reports ready although its disk is full", nodeName(i))
	}
	for other := range s.size() {
		if other != i {
			s.ready(ctx, other) // it is ready once it has taken over its share of the shards
		}
	}
	s.disks[i].unfill()
	s.replace(ctx, i)
	return []int{i}
}

// emptyDisk replaces a node with one that has the same name and an empty disk.
func emptyDisk(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := rng.IntN(s.cores)
	s.nodes[i].Kill()
	sleep(ctx, time.Duration(1+rng.IntN(5))*time.Second)
	s.disks[i].empty()
	s.start(ctx, i)
	return []int{i}
}
