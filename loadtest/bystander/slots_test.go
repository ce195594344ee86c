package bystander_test

import (
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// hangingCalls sends notes to webhooks whose hosts hang. It is in effect while each of them has a call in flight, and all notes are routed.
func (s *stage) hangingCalls(ids []string, count int) trouble {
	s.burst(s.stranger, ids, notes{count: count})
	isIdle := func(id string) bool {
		h := s.health(id)
		return h.InFlight == 0 || h.InLine()+uint64(h.InFlight) < uint64(count)
	}
	return trouble{active: func() bool { return !slices.ContainsFunc(ids, isIdle) }}
}

// beginToHang gives backlogs to webhooks whose hosts respond at first, and then hang. Together they could take all slots.
func (s *stage) beginToHang() trouble {
	const webhooks, count = 12, 30
	hosts := s.hosts(vendors.Fault{})
	for _, host := range hosts {
		host.Faults().Add(vendors.Fault{Hang: true, Match: func(*vendors.Receipt) bool { return s.sent.Load() >= webhooks*count/4 }})
	}
	ids := s.webhooksAt(hosts, webhooks)
	s.burst(s.stranger, ids, notes{count: count})
	return trouble{active: func() bool {
		calls := 0
		for _, id := range ids {
			calls += s.health(id).InFlight
		}
		return s.sent.Load() >= webhooks*count/4 && calls >= 60
	}}
}

// healthyHosts sends a note to each of many hosts, which all keep their connections open.
func (s *stage) healthyHosts(count int) trouble {
	var hosts rig.Sink
	s.t.Cleanup(hosts.Close)
	receive := func(c *rig.Call) int {
		if c.Method == http.MethodPost {
			s.sent.Add(1)
		}
		return http.StatusOK
	}
	addresses := make([]string, count)
	for i := range addresses {
		url, err := hosts.Webhooks(receive)
		s.must(err)
		addresses[i] = strings.TrimPrefix(url, "http://")
	}
	ids := s.connect("healthy", count, func(id string, i int) (event.Integration, event.Secrets) { return webhookAt(id, addresses[i]) })
	s.burst(s.stranger, ids, notes{count: 1})
	return trouble{active: func() bool { return int(s.sent.Load()) >= count }}
}
