package main

import (
	"strings"
	"testing"
)

func TestRepeatedAndEmptyFlagsAreRefused(t *testing.T) {
	t.Parallel()
	node := newStandIn(t, nil)
	for want, args := range map[string][]string{
		"--email is given twice": {"weddings", "add", "c1", "band", "--email", "one@example.org", "--email", "two@example.org"},
		"--file is given twice":  {"export", "-f", "a.yaml", "--file", "b.yaml"},
		"--owner is empty":       {"keys", "create", "k", "--scope", "weddings:read", "--owner", ""},
		"--channel is empty":     {"keys", "create", "k", "--scope", "channels:read", "--scope", "weddings:read", "--channel="},
		"--integration is empty": {"dead", "replay", "--all", "--integration", ""},
		"--key is empty":         {"keys", "--key", ""},
	} {
		if got := wedsync(t, append(args, "--addr", node.URL)...); got.code != exitUsage || !strings.Contains(got.errors, want) {
			t.Errorf("%q: %+v", args, got)
		}
	}
	if calls := node.called(); len(calls) > 0 {
		t.Errorf("the node was called: %+v", calls)
	}
}
