package bus

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/job"
)

// Nodes gives access to the other nodes of a cluster. Its methods must be safe for concurrent use.
type Nodes interface {
	// Others returns the names of the other nodes.
	Others() []string
	// Ask sends a request to a node and returns the response. ctx has a deadline.
	Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error)
	// Handle registers h for incoming requests of one kind.
	Handle(kind string, h func(ctx context.Context, from string, body []byte) ([]byte, error))
}

// Readers is a read barrier across the nodes that cache a bucket: a writer can wait until they all see its change.
type Readers struct {
	nodes Nodes
	kind  string
	log   zerolog.Logger
}

// readLimit is the longest that Await waits. A node that is unresponsive for this long has lost its shards and
// routes no events.
const readLimit = 3 * time.Second

// NewReaders returns a Readers that uses requests of the given kind. read must block until this node has applied
// the given revision of a bucket. nodes is nil on a single node.
func NewReaders(nodes Nodes, kind string, log zerolog.Logger, read func(ctx context.Context, bucket string, revision uint64) error) *Readers {
	r := &Readers{nodes, kind, log}
	if nodes != nil {
		nodes.Handle(kind, func(ctx context.Context, _ string, body []byte) ([]byte, error) {
			var want readRequest
			if err := json.Unmarshal(body, &want); err != nil {
				return nil, fmt.Errorf("%s: %w", kind, err)
			}
			return nil, read(ctx, want.Bucket, want.Revision)
		})
	}
	return r
}

type readRequest struct {
	Bucket   string `json:"bucket"`
	Revision uint64 `json:"revision"`
}

// Await waits until the other nodes have applied a revision of a bucket, so that a client can read its own write
// from any node. It only logs failures, because the write has already succeeded.
func (r *Readers) Await(ctx context.Context, bucket string, revision uint64) {
	if r.nodes == nil {
		return
	}
	body, _ := json.Marshal(readRequest{bucket, revision}) // cannot fail
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	var asked job.Group
	for _, node := range r.nodes.Others() {
		asked.Go(func() error {
			if _, err := r.nodes.Ask(ctx, node, r.kind, body); err != nil {
				r.log.Warn().Err(err).Str("peer", node).Msg("a node did not confirm a change; it will apply the change when it receives it from the log")
			}
			return nil
		})
	}
	_ = asked.Wait() // the goroutines return no errors
}
