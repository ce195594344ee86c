package access

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Source returns a function that finds a request's client address. The function follows X-Forwarded-For from
// the right, past the trusted proxies. All audit records and per-address limits use this address.
func Source(trusted []netip.Prefix) func(r *http.Request) netip.Addr {
	return func(r *http.Request) netip.Addr {
		host, _, err := net.SplitHostPort(r.RemoteAddr)
		if err != nil {
			host = r.RemoteAddr
		}
		from, _ := netip.ParseAddr(host)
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
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	if host == "localhost" || strings.HasSuffix(host, ".localhost") {
		return true
	}
	addr, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil && addr.IsLoopback()
}
