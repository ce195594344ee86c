package node

import "testing"

func TestLinkPrefix(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ url, addr, want string }{
		{"https://sync.example.com/", "127.0.0.1:0", "https://sync.example.com/c/"},
		{"", "127.0.0.1:8080", "http://127.0.0.1:8080/c/"},
		{"", "[::1]:8080", "http://[::1]:8080/c/"},
		{"", "127.0.0.1:0", ""},
	} {
		n := &Node{cfg: Config{Portal: PortalConfig{URL: tc.url}}}
		if got := n.linkPrefix(tc.addr); got != tc.want {
			t.Errorf("portal.url %q at %s: got %q, want %q", tc.url, tc.addr, got, tc.want)
		}
	}
}
