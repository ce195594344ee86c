package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster"
)

func TestGossipLogsErrorsOnlyForOperators(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"Failed fallback TCP ping: timeout 200ms: read tcp: i/o timeout":                 "debug",
		"Failed to send ack: write tcp: broken pipe":                                     "debug",
		"Push/Pull with b failed: dial tcp: connect: connection refused":                 "debug",
		"failed to receive and remove the stream label header: connection reset by peer": "debug",
		"Failed to read remote state: unexpected EOF":                                    "debug",
		"Failed to send gossip to b: sendto: network is unreachable":                     "warn",
		"Too many pending push/pull requests":                                            "warn",
		"Conflicting address for b":                                                      "warn",
		"failed to receive: encryption is configured but remote state is not encrypted":  "warn",
		"Decrypt packet failed: no installed keys could decrypt the message":             "error",
		"Failed fallback TCP ping: no installed keys could decrypt the message":          "error",
		"failed to receive: remote state is encrypted and encryption is not configured":  "error",
		"Error accepting TCP connection: accept4: too many open files":                   "error",
	} {
		var out strings.Builder
		fmt.Fprintln(cluster.GossipLog(zerolog.New(&out)), "[ERR] memberlist:", text)
		if !strings.Contains(out.String(), `"level":"`+want+`"`) {
			t.Errorf("%q is logged as %q, want the level %s", text, &out, want)
		}
	}
}

func TestGossipWarningsDoNotHideAWrongKey(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	log := cluster.GossipLog(zerolog.New(&out))
	for range 100 {
		fmt.Fprintln(log, "[WARN] memberlist: Refuting a suspect message (from: b)")
	}
	fmt.Fprintln(log, "[ERR] memberlist: failed to receive: no installed keys could decrypt the message")
	if !strings.Contains(out.String(), `"level":"error"`) {
		t.Errorf("the log has no error:\n%s", &out)
	}
}
