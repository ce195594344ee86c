package journal

import (
	"context"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/messaging"
)

// Post sends a one-way message to the named node over the log connection. The message is not stored. Messages
// arrive at most once, in the order of the calls. The name may be followed by a dot and a word; such posts have an
// order of their own.
func (j *Journal) Post(node string, message []byte) error { return j.bus.Post(node, message) }

// HandlePosts calls handle for each post to this node, until the log is closed. It calls absent when a post from
// this node finds no receiver, because the other node is down. Neither function may block.
func (j *Journal) HandlePosts(handle func(message []byte), absent func(node string)) error {
	return j.bus.HandlePosts(handle, absent)
}

// Topic is a broadcast channel between nodes over the log connection. Messages are not stored. They arrive at most once, in
// order for each sender. A Topic is safe for concurrent use.
type Topic = messaging.Topic

// Join subscribes to a topic. heard is called with each message from another node, and may keep the slice.
//
// Join first requests a snapshot of the current state and passes the first node's response to heard, if one
// arrives before ctx is done. After that, present supplies the snapshot for nodes that join later, in messages
// of at most MaxTold bytes. Both functions must be safe for concurrent use.
func (j *Journal) Join(ctx context.Context, name string, heard func([]byte), present func() [][]byte) (*Topic, error) {
	return j.bus.Join(ctx, name, heard, present)
}

// MaxTold is the maximum size of a topic message, in bytes.
const MaxTold = messaging.MaxTold

// Rooms divides a topic into numbered rooms. Each room has its own subjects, so NATS passes its messages only to the nodes that
// have an interest in it. A node can occupy a room, which lets other nodes find it, and it can listen to a room. Calls are
// counted, so each Occupy needs one Vacate and each Listen needs one Unlisten. Rooms is safe for concurrent use.
type Rooms = messaging.Rooms

// Nodes gives access to the other nodes of a cluster. Its methods must be safe for concurrent use.
type Nodes = messaging.Nodes

// Readers is a read barrier across the nodes that cache a bucket: a writer can wait until they all see its change.
type Readers = messaging.Readers

// NewReaders returns a Readers that uses requests of the given kind. read must block until this node has applied
// the given revision of a bucket. nodes is nil on a single node.
func NewReaders(nodes Nodes, kind string, log zerolog.Logger, read func(ctx context.Context, bucket string, revision uint64) error) *Readers {
	return messaging.NewReaders(nodes, kind, log, read)
}
