package main

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// nameServer gives each vendor a host name and an address of its own. It knows no other names.
type nameServer struct {
	addresses map[string]netip.Addr // by fully qualified name
	failsFor  atomic.Value          // a string: the address of the node whose lookups fail
}

func hostOf(vendor string) string { return "api." + vendor + ".test" }

// nameVendors starts the name server of the given places, and leads the vendors' addresses to the simulators.
func (s *stage) nameVendors(places []int) {
	s.names = &nameServer{addresses: map[string]netip.Addr{}}
	address := netip.MustParsePrefix(s.net.vendors()).Addr()
	for _, vendor := range slices.Concat(routes(0), routes(1), []string{owned}) {
		address = address.Next()
		s.names.addresses[hostOf(vendor)+"."] = address
	}
	conn := must.Get(net.ListenUDP("udp4", &net.UDPAddr{IP: net.ParseIP(s.net.host()), Port: 53}))
	var running sync.WaitGroup
	running.Go(func() { s.names.serve(conn) })
	s.Cleanup(func() {
		_ = conn.Close()
		running.Wait()
	})
	for _, i := range places {
		must.Do(os.MkdirAll(s.net.etc(i), 0o755))
		must.Do(os.WriteFile(filepath.Join(s.net.etc(i), "resolv.conf"), fmt.Appendf(nil, "nameserver %s\n", s.net.host()), 0o644))
	}
	s.net.nft(places, "ip vendors", chain("nat", "output", -100, []string{"ip daddr " + s.net.vendors() + " dnat to " + s.net.host()}))
}

// serve answers queries until conn is closed.
func (d *nameServer) serve(conn *net.UDPConn) {
	buffer := make([]byte, 1500)
	for {
		n, client, err := conn.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		var query dnsmessage.Message
		if query.Unpack(buffer[:n]) != nil || len(query.Questions) != 1 {
			continue
		}
		if response, err := d.respond(&query, client.Addr()).Pack(); err == nil {
			_, _ = conn.WriteToUDPAddrPort(response, client) // the client asks again
		}
	}
}

func (d *nameServer) respond(query *dnsmessage.Message, client netip.Addr) *dnsmessage.Message {
	m := &dnsmessage.Message{ID: query.ID, Response: true, Authoritative: true, Questions: query.Questions}
	q := query.Questions[0]
	switch address, known := d.addresses[q.Name.String()]; {
	case d.failsFor.Load() == client.String():
		m.RCode = dnsmessage.RCodeServerFailure
	case !known:
		m.RCode = dnsmessage.RCodeNameError
	case q.Type == dnsmessage.TypeA:
		m.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: address.As4()},
		}}
	}
	return m
}

// integration returns the integration of a vendor's simulator. It uses the vendor's host name, if vendors have names.
func (s *stage) integration(vendor string) (event.Integration, event.Secrets) {
	in, secrets := s.sims.Lookup(vendor).Integration(vendor)
	if s.names == nil {
		return in, secrets
	}
	in.Settings = bytes.ReplaceAll(in.Settings, []byte(s.net.host()), []byte(hostOf(vendor)))
	for _, versions := range secrets { // Slack's URL is a secret
		for i, secret := range versions {
			versions[i] = event.SecretOf(strings.ReplaceAll(secret.Reveal(), s.net.host(), hostOf(vendor)))
		}
	}
	return in, secrets
}
