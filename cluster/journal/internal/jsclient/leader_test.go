package jsclient_test

import (
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

func TestReadSucceedsIfEveryResponseIsSlow(t *testing.T) {
	t.Parallel()
	srv, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true})
	if err != nil {
		t.Fatal(err)
	}
	srv.Start()
	defer srv.WaitForShutdown()
	defer srv.Shutdown()
	conn, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Subscribe("$JS.API.STREAM.MSG.GET.WED", func(m *nats.Msg) {
		time.AfterFunc(stream.TryTimeout*5/4, func() { _ = m.Respond([]byte(`{"message":{"seq":7}}`)) })
	}); err != nil {
		t.Fatal(err)
	}
	retrier := stream.NewRetrier(nil, time.Minute, func() bool { return false }, nil)
	c := jsclient.Client{Query: conn, Retrier: retrier}
	if seq, err := c.Newest(t.Context(), "WED", "a"); seq != 7 || err != nil {
		t.Errorf("Newest returned %d, %v; want 7", seq, err)
	}
}
