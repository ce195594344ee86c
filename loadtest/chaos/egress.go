package main

import (
	"net/http"
	"slices"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// busiestCaller returns the node that calls the most vendors. Some nodes may call none.
func (s *stage) busiestCaller() int {
	calls := map[string]int{} // by node
	for _, vendor := range slices.Concat(routes(0), routes(1)) {
		var list struct{ Items []struct{ Node, ID string } }
		must.Do(s.nodes[0].API.Call(s.Ctx, http.MethodGet, "/api/actors?kind=integration&limit=500&id="+vendor, nil, &list))
		for _, actor := range list.Items {
			if actor.ID == vendor {
				calls[actor.Node]++
			}
		}
	}
	return slices.MaxFunc(s.all(), func(a, b int) int { return calls[nodeName(a)] - calls[nodeName(b)] })
}

// failLookups fails the lookups of one node, and ends its connections to vendors.
func failLookups(s *stage) []int {
	i := s.busiestCaller()
	s.names.failsFor.Store(s.net.addr(i))
	s.endVendorConnections(i)
	return s.holdFault([]int{i}, func() { s.names.failsFor.Store("") })
}

func (s *stage) endVendorConnections(place int) {
	must.Do(command(s.Ctx, "ip", "netns", "exec", s.net.namespace(place), "ss", "--kill", "--tcp", "dst", s.net.vendors()))
}

// cutOffVendors drops the packets from one node to the vendors, so that its connections hang. Lookups still work.
func cutOffVendors(s *stage) []int {
	hit := []int{s.busiestCaller()}
	s.net.filter(hit, nil, []string{s.toVendors("drop")})
	return s.holdFault(hit, func() { s.net.filter(hit, nil, nil) })
}

// stopAllVendors makes every vendor refuse the connections of every node.
func stopAllVendors(s *stage) []int {
	s.filtered(s.all(), nil, []string{s.toVendors("reject with tcp reset")}, s.hold)
	return nil
}

// toVendors returns an output rule for the packets to vendors, whose destination has been rewritten by then.
func (s *stage) toVendors(verdict string) string {
	return "meta l4proto tcp ct direction original ct original ip daddr " + s.net.vendors() + " " + verdict
}
