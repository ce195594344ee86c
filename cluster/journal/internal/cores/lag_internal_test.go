package cores

import (
	"maps"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
)

func TestLargeLags(t *testing.T) {
	t.Parallel()
	stream := func(leader string, second, third uint64) server.StreamDetail {
		replicas := []*server.PeerInfo{{Name: "n2", Lag: second}, {Name: "n3", Lag: third}}
		return server.StreamDetail{Cluster: &server.ClusterInfo{Leader: leader, Replicas: replicas}}
	}
	streams := []server.StreamDetail{stream("n1", 900, 4), stream("n1", 300, 0), stream("n4", 5000, 5000), {}}
	if got, want := largeLags(streams, "n1"), (map[string]uint64{"n2": 900}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
