package node_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/cmd/wedsync/node/nodetest"
	"github.com/wedsync/wedsync/edge/ingest"
)

func TestRestartWaitsUntilTheOldLogHasClosed(t *testing.T) {
	t.Parallel()
	const channel = "kitchen:orders"
	old := nodetest.Start(t)
	listening, finished := make(chan struct{}), make(chan struct{})
	finish := sync.OnceFunc(func() { close(finished) })
	defer finish()
	_, err := old.Journal.Live(channel, func(journal.Entry) { // the log cannot close during this call
		close(listening)
		<-finished
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := old.Ingest.Publish(t.Context(), ingest.Draft{Channel: channel, Type: "note.added", Payload: []byte(`{}`)}); err != nil {
		t.Fatal(err)
	}
	<-listening

	old.PrepareRestart()
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	if err := old.Journal.Close(expired); !errors.Is(err, context.Canceled) { // as after CloseTimeout
		t.Fatalf("closing the log: %v", err)
	}
	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	impatient, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := node.Start(impatient, old.Config()); err == nil || !strings.Contains(err.Error(), "waiting for the log to close") {
		t.Fatalf("starting while the old log is closing: %v", err)
	}

	finish()
	restarted, err := node.Start(t.Context(), old.Config())
	if err != nil {
		t.Fatal(err)
	}
	defer restarted.Close()
	if events, err := restarted.Journal.HistoryLast(t.Context(), channel, 2); len(events) != 1 {
		t.Errorf("the channel has %d events, %v; want 1", len(events), err)
	}
}
