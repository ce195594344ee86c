package natsserver

import (
	"reflect"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func TestOnlyAbandonedIDsAreReleased(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	srv, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, JetStream: true, StoreDir: t.TempDir()})
	check(err)
	srv.Start()
	defer srv.Shutdown()
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(time.Minute))
	check(err)
	defer nc.Close()
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(time.Minute))
	check(err)
	_, err = js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "events", Duplicates: time.Hour})
	check(err)
	publish := func(id string) {
		t.Helper()
		_, err := js.Publish(t.Context(), "events", nil, jetstream.WithMsgID(id))
		check(err)
	}
	reserve := func(id string) {
		t.Helper()
		publish(id)
		withIDs(srv, "events", func(ids reflect.Value) { *fieldOf[uint64](ids.MapIndex(reflect.ValueOf(id)).Elem(), "seq") = 0 })
	}

	reserve("abandoned")
	publish("stored")
	elected := time.Now()
	reserve("underway")

	for stream, want := range map[string]int{"events": 1, "elsewhere": 0} {
		if got, err := ReleaseIDs(srv, stream, elected); got != want || err != nil {
			t.Errorf("ReleaseIDs(%q) = %d, %v, want %d", stream, got, err, want)
		}
	}
	withIDs(srv, "events", func(ids reflect.Value) {
		for id, want := range map[string]bool{"abandoned": false, "stored": true, "underway": true} {
			if got := ids.MapIndex(reflect.ValueOf(id)).IsValid(); got != want {
				t.Errorf("the server knows the %s ID: %t, want %t", id, got, want)
			}
		}
	})
}
