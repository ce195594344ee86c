// Package cores administers the core nodes of a clustered log. It lists and removes them, gives each of them a replica of
// every stream, and decides which one leads: one node leads all streams, and hands over when it stops, is unfit or is
// partitioned from a peer.
//
// On a core node, Start starts seven goroutines, which watch the server, the elections, the leaders, the peers, the quorum,
// the verdict and the replicas until Close. The subscriptions that serve other nodes end with the connection.
package cores

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"
	"golang.org/x/sync/singleflight"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// Account is the NATS account that contains all streams.
const Account = "$G"

// Admin administers the core nodes from one node of the cluster. Set its fields before the first call. List, Remove,
// MissingReplicas and ReplicaTrouble are safe for concurrent use.
type Admin struct {
	Node    string
	Server  *server.Server   // nil on an edge node
	Client  *jsclient.Client // its Main stream is the event log
	JS      jetstream.JetStream
	Streams []string // the names of all streams
	Logger  zerolog.Logger

	// FixedReplicas is the configured number of replicas. If it is 0, that number follows the number of core nodes.
	FixedReplicas int

	// LeaseStream has a subject for every node that ever had a lease: SessionPrefix followed by the node's name.
	LeaseStream, SessionPrefix string

	DialSystem func() (*nats.Conn, error)          // connects as the server's administrator
	Fail       func(doing string, err error) error // wraps the errors that are returned
	Moved      func(stream string)                 // called when this node has lost a stream's leadership
	Poll       func()                              // called regularly, to check the health of the local server
	Spare      func() (bytes int64, failed bool)   // the disk space for new replicas, and whether this node's have failed
	Unfit      func(node string) bool              // reports whether a node has stepped aside
	CutOff     func(node string) bool              // reports whether it has also disconnected from the other core nodes

	lastPoll  atomic.Pointer[ServerPoll]  // nil until the first poll
	listing   singleflight.Group          // see members
	lastCheck atomic.Pointer[layoutCheck] // nil until the layout has been read
	asked     map[string]time.Time        // when takeLead last asked each stream's leader to step down
	stop      context.CancelFunc
	running   sync.WaitGroup
}

// Start makes this core node serve other nodes, and manage leadership and replicas. It waits briefly for one node to
// lead all streams.
func (a *Admin) Start(ctx context.Context) error {
	if err := errors.Join(
		a.serve(removeSubject, "cores", a.removeFor),
		a.serve(coresSubject, "cores", func([]byte) any { return a.allCores() }),
		a.serve(statesSubject+peerID(a.Node), "", func([]byte) any { return a.memberStates() }),
		a.serve(lagsSubject+peerID(a.Node), "", a.lastLags),
		a.serve(capacitySubject+a.Node, "", func([]byte) any {
			spare, failed := a.Spare()
			return capacity{a.FixedReplicas, spare, failed}
		}),
	); err != nil {
		return err
	}
	a.asked = map[string]time.Time{}
	starting := ctx
	ctx, a.stop = context.WithCancel(context.WithoutCancel(ctx))
	a.running.Go(func() { a.watchElections(ctx) })
	a.awaitOneLeader(starting)
	a.running.Go(func() { a.keepOneLeader(ctx) })
	a.running.Go(func() { a.watchServer(ctx) })
	a.running.Go(func() { a.watchPartitions(ctx) })
	a.running.Go(func() { a.watchIsolation(ctx) })
	a.running.Go(func() { a.watchCutOff(ctx) })
	a.running.Go(func() { a.keepReplicas(ctx) })
	return nil
}

// serve responds to the requests on a subject with JSON. If queue is not empty, only one of the core nodes responds.
func (a *Admin) serve(subject, queue string, handle func(request []byte) any) error {
	_, err := a.Client.Sub.QueueSubscribe(subject, queue, func(m *nats.Msg) {
		answer, _ := json.Marshal(handle(m.Data)) // the responses always encode
		if err := m.Respond(answer); err != nil {
			a.Logger.Warn().Err(err).Str("subject", subject).Msg("failed to respond to another node")
		}
	})
	return err
}

// ask sends a request, and decodes the JSON response unless response is nil.
func ask(ctx context.Context, nc *nats.Conn, within time.Duration, subject, body string, response any) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	m, err := nc.RequestWithContext(ctx, subject, []byte(body))
	if err != nil || response == nil {
		return err
	}
	return json.Unmarshal(m.Data, response)
}

// Close stops the goroutines and hands this node's leaderships to other nodes.
func (a *Admin) Close() {
	if a.stop != nil {
		a.stop()
		a.running.Wait()
	}
	a.handOver()
}
