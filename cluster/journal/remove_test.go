package journal_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/natstest"
)

func TestClusterLateRemovalIsNotSilent(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	leader := n.leader()
	relay, cfg := natstest.Between(t, n.cfgs[leader].Cluster.Clients), n.edgeConfig()
	cfg.Cluster.Servers = []string{strings.TrimPrefix(relay.URL(), "nats://")}
	j := openWith(t, cfg)
	position, err := j.EnqueueAt(t.Context(), newDelivery(1, "crm"))
	must(t, err)
	checks := natstest.Listen(t, n.client(leader), "$JS.API.STREAM.MSG.GET.DL")

	relay.Hold(false, true)
	removed := make(chan error, 1)
	go func() { removed <- j.Work.Remove(t.Context(), position) }()
	receive(t, checks)
	relay.Hold(false, false)
	must(t, receive(t, removed))
	if j.ExpectsSilentRemovals() {
		t.Error("after one late response, every removal is checked with a second request")
	}
}
