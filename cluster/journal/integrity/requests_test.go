package integrity_test

import (
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

func TestLeaderThatCannotBeAskedIsNotVerified(t *testing.T) {
	t.Parallel()
	const leader = "core-1"
	srv, err := server.NewServer(&server.Options{ServerName: leader, DontListen: true, NoSigs: true, NoLog: true})
	if err != nil {
		t.Fatal(err)
	}
	srv.Start()
	t.Cleanup(srv.WaitForShutdown)
	t.Cleanup(srv.Shutdown)
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)

	info := &jetstream.StreamInfo{Config: jetstream.StreamConfig{Name: layout.Events}, Cluster: &jetstream.ClusterInfo{Leader: leader}}
	if err := integrity.VerifyLeader(t.Context(), nc, info); !errors.Is(err, nats.ErrNoResponders) {
		t.Errorf("verifying a leader that does not listen: %v, want %v", err, nats.ErrNoResponders)
	}
}
