package main

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/api/apitest"
	"github.com/wedsync/wedsync/loadtest/chtest"
)

// responses checks every API response against the OpenAPI document.
var responses apitest.Checker

// These are the common reasons for a node to use the real time.
var (
	clickHouseTime = testnode.RealTime("ClickHouse's views and expiry use now()")
	postgresTime   = testnode.RealTime("PostgreSQL dates the outbox's events, and Settle does not wait for its reader")
	javaScriptTime = testnode.RealTime("Node.js makes its own dates and tokens, and waits for deliveries")
	clusterTime    = testnode.RealTime("elections and takeovers take real time")
	brokenLogTime  = testnode.RealTime("a node does not settle while its log is full or unreachable")
)

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		main()
	}
	embedded.MaybeRunChild()
	code := responses.Main(m).Run()
	http.DefaultClient.CloseIdleConnections()
	err := errors.Join(sharedClickHouse.Stop(), closeIdlePostgres())
	if code == 0 && err == nil {
		// A clustered NATS server leaks these goroutines if it stops while it is still opening a stream's replica.
		err = goleak.Find(
			goleak.IgnoreAnyFunction("github.com/nats-io/nats-server/v2/server.(*fileStore).flushStreamStateLoop"),
			goleak.IgnoreAnyFunction("github.com/nats-io/nats-server/v2/server/ats.Register.func1"))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// sharedClickHouse is stopped by TestMain.
var sharedClickHouse chtest.Engine

// newDatabase returns the DSN of a migrated, empty database on the shared ClickHouse.
func newDatabase(t *testing.T) string {
	t.Helper()
	return sharedClickHouse.MigratedDSN(t)
}

// recordingTo makes a node record to a database, in real time.
func recordingTo(dsn string) func(*node.Config) {
	return func(c *node.Config) {
		clickHouseTime(c)
		c.ClickHouse.DSN = dsn
	}
}

// newRecordingDesk is like newDesk, for a node that records to its own database on the shared ClickHouse.
func newRecordingDesk(t *testing.T) *desk {
	t.Helper()
	d := newDesk(t, recordingTo(newDatabase(t)))
	waitComponent(t, d.node.URL(), "clickhouse", "")
	return d
}

// hangUpServer accepts connections, counts them and closes them immediately. It represents a server that is down.
// A closed port would not do, because a parallel test could start to listen on it.
func hangUpServer(t *testing.T) (addr string, calls *atomic.Int64) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	calls, done := &atomic.Int64{}, make(chan struct{})
	go func() {
		defer close(done)
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			calls.Add(1)
			_ = conn.Close()
		}
	}()
	t.Cleanup(func() { _ = l.Close(); <-done })
	return l.Addr().String(), calls
}

// downAddr returns the address of a new hangUpServer.
func downAddr(t *testing.T) string {
	t.Helper()
	addr, _ := hangUpServer(t)
	return addr
}
