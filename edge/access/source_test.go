package access_test

import (
	"net/http"
	"net/netip"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
)

func TestSource(t *testing.T) {
	t.Parallel()
	source := access.Source([]netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("fd00::/8")})
	for _, c := range []struct {
		remote string
		said   []string // X-Forwarded-For
		want   string
	}{
		{"203.0.113.9:80", nil, "203.0.113.9"},
		{"203.0.113.9:80", []string{"198.51.100.1"}, "203.0.113.9"}, // not a trusted proxy
		{"10.1.1.1:80", []string{"198.51.100.1"}, "198.51.100.1"},
		{"10.1.1.1:80", []string{"192.0.2.7, 198.51.100.1"}, "198.51.100.1"}, // earlier entries come from the client and are not trusted
		{"10.1.1.1:80", []string{"192.0.2.7", "198.51.100.1, 10.2.2.2"}, "198.51.100.1"},
		{"[fd00::1]:80", []string{"2001:db8::5"}, "2001:db8::5"},
		{"[::ffff:10.1.1.1]:80", []string{"198.51.100.1"}, "198.51.100.1"},
		{"10.1.1.1:80", []string{"nonsense"}, "10.1.1.1"},
		{"10.1.1.1:80", nil, "10.1.1.1"},
	} {
		r := &http.Request{RemoteAddr: c.remote, Header: http.Header{"X-Forwarded-For": c.said}}
		if got := source(r).String(); got != c.want {
			t.Errorf("%s with %q: from %s, want %s", c.remote, c.said, got, c.want)
		}
	}
}

func TestLoopback(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]bool{
		"localhost": true, "localhost:8080": true, "portal.localhost:8080": true, "127.0.0.1:1": true, "[::1]:8080": true, "[::1]": true, "::1": true,
		"": false, "localhost.example.com": false, "10.0.0.1:8080": false, "example.com": false,
	} {
		if got := access.Loopback(host); got != want {
			t.Errorf("%s: %v", host, got)
		}
	}
}
