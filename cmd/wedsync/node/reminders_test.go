package node_test

import (
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestLinkPrefix(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ url, addr, want string }{
		{"https://sync.example.com/", "127.0.0.1:0", "https://sync.example.com/c/"},
		{"", "127.0.0.1:8080", "http://127.0.0.1:8080/c/"},
		{"", "[::1]:8080", "http://[::1]:8080/c/"},
		{"", "127.0.0.1:0", ""},
	} {
		if got := node.LinkPrefix(tc.url, tc.addr); got != tc.want {
			t.Errorf("portal.url %q at %s: got %q, want %q", tc.url, tc.addr, got, tc.want)
		}
	}
}
