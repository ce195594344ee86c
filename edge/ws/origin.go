package ws

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// originAllowed reports whether the request's origin may connect. Tokens travel inside the protocol and not in
// cookies, so the check matters mostly in insecure mode. In that mode every non-loopback origin must be listed.
// Otherwise any page could reach a developer's node through DNS rebinding.
func (s *Server) originAllowed(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return true
	}
	if slices.ContainsFunc(s.cfg.AllowedOrigins, func(o string) bool { return o == "*" || strings.EqualFold(o, origin) }) {
		return true
	}
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return false // includes "null", from a sandboxed frame or a local file
	}
	here := loopback(u.Hostname()) && loopback(hostname(r.Host))
	if strings.EqualFold(u.Host, r.Host) { // the node's own page
		return here || !s.cfg.Insecure
	}
	return here && len(s.cfg.AllowedOrigins) == 0
}

func hostname(host string) string {
	if h, _, err := net.SplitHostPort(host); err == nil {
		return h
	}
	return strings.Trim(host, "[]")
}

func loopback(host string) bool {
	if strings.EqualFold(host, "localhost") {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}
