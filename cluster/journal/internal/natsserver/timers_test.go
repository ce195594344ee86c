package natsserver

import (
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

func TestResponseTimersStopAfterShutdown(t *testing.T) {
	t.Parallel()
	srv, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, JetStream: true, StoreDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	srv.Start()
	defer srv.Shutdown()
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if _, err := nc.Request(server.JSApiAccountInfo, nil, time.Minute); err != nil {
		t.Fatal(err)
	}
	system := srv.SystemAccount()
	srv.Shutdown()
	for _, want := range []int{1, 0} {
		if got, err := StopResponseTimers(system); got != want || err != nil {
			t.Errorf("stopped %d timers, %v; want %d", got, err, want)
		}
	}
}
