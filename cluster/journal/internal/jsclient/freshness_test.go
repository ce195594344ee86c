package jsclient_test

import (
	"errors"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

func TestOutdatedStreamStateIsRejected(t *testing.T) {
	t.Parallel()
	state := func(replicas int, leader string, last uint64) *jetstream.StreamInfo {
		return &jetstream.StreamInfo{
			Config: jetstream.StreamConfig{Replicas: replicas}, Cluster: &jetstream.ClusterInfo{Leader: leader}, State: jetstream.StreamState{LastSeq: last},
		}
	}
	var f jsclient.Freshness
	slow := f.Begin("DL", 0)
	for _, step := range []struct {
		what, stream string
		resumes      uint64
		info         *jetstream.StreamInfo
		outdated     bool
	}{
		{"the leader", "DL", 0, state(3, "n2", 10), false},
		{"the same state again", "DL", 0, state(3, "n2", 10), false},
		{"a replica that knows no leader", "DL", 0, state(3, "", 10), true},
		{"a former leader", "DL", 0, state(3, "n1", 9), true},
		{"another stream", "DEAD", 0, state(3, "n2", 1), false},
		{"a single server", "DL", 0, state(1, "", 1), false},
		{"a restored log", "DL", 1, state(3, "n1", 5), false},
		{"a former leader of the restored log", "DL", 1, state(3, "n2", 4), true},
	} {
		if err := f.Begin(step.stream, step.resumes)(step.info); errors.Is(err, stream.ErrUnavailable) != step.outdated {
			t.Errorf("%s: %v; want outdated: %t", step.what, err, step.outdated)
		}
	}
	if err := slow(state(3, "n2", 3)); err != nil {
		t.Errorf("a response that later requests have passed: %v", err)
	}
}
