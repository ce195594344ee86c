package ws

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// checkOrigins returns an error for an entry of Config.AllowedOrigins that no Origin header could match.
func checkOrigins(origins []string) error {
	for i, o := range origins {
		if u, err := url.Parse(o); o != "*" && (err != nil || u.Scheme+"://"+u.Host != o) {
			return fmt.Errorf(`ws: AllowedOrigins[%d] is %q; use an origin such as "https://app.example.com", or "*" for all`, i, o)
		}
	}
	return nil
}

// originAllowed reports whether the request's origin may connect. The check protects clients that sign in by
// cookie, and nodes in insecure mode. In that mode every non-loopback origin must be listed. Otherwise any page
// could reach a developer's node through DNS rebinding.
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
	here := loopback(u.Hostname()) && loopback((&url.URL{Host: r.Host}).Hostname())
	if strings.EqualFold(u.Host, r.Host) { // the node's own page
		return here || !s.cfg.Insecure
	}
	return here && len(s.cfg.AllowedOrigins) == 0
}

func loopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

// preflight sets the CORS headers (fetch.spec.whatwg.org, section 3.3). If the request is a preflight request,
// it responds and returns true.
func (s *Server) preflight(w http.ResponseWriter, r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin != "" {
		w.Header().Add("Vary", "Origin")
		if s.originAllowed(r) {
			w.Header().Set("Access-Control-Allow-Origin", origin)
			if s.cfg.AskConnect != "" { // the client may sign in by cookie
				w.Header().Set("Access-Control-Allow-Credentials", "true")
			}
		}
	}
	if r.Method != http.MethodOptions {
		return false
	}
	w.Header().Set("Access-Control-Allow-Methods", "GET, POST")
	w.Header().Set("Access-Control-Allow-Headers", "Authorization, Content-Type, Last-Event-ID")
	w.WriteHeader(http.StatusNoContent)
	return true
}
