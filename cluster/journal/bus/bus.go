// Package bus sends messages between nodes over the log's connections, and stores none of them. Each joined topic has two
// goroutines, and its rooms have two more.
package bus

import (
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
)

// Bus sends and receives the messages of one node. It is safe for concurrent use.
type Bus struct {
	Conns  *natsconn.Conns
	Node   string
	Logger zerolog.Logger
}

// PostPrefix, followed by a node's name, is the subject of posts to that node. ReturnPrefix begins the subjects on which
// the server reports that a post had no receiver.
const (
	PostPrefix   = "post."
	ReturnPrefix = "returned."
)

// Post sends a one-way message to the named node over the log connection. The message is not stored. Messages
// arrive at most once, in the order of the calls. The name may be followed by a dot and a word; such posts have an
// order of their own.
func (b *Bus) Post(node string, message []byte) error {
	return b.Conns.Fail("posting to node "+node, b.Conns.Pub.PublishMsg(&nats.Msg{Subject: PostPrefix + node, Reply: ReturnPrefix + b.Conns.ID + "." + node, Data: message}))
}

// HandlePosts calls handle for each post to this node, until the log is closed. It calls absent when a post from
// this node finds no receiver, because the other node is down. Neither function may block.
func (b *Bus) HandlePosts(handle func(message []byte), absent func(node string)) error {
	receive := func(m *nats.Msg) { handle(m.Data) }
	_, err := b.Conns.Sub.Subscribe(PostPrefix+b.Node, receive)
	if err == nil {
		_, err = b.Conns.Sub.Subscribe(PostPrefix+b.Node+".*", receive)
	}
	if err == nil {
		err = b.Conns.Sub.FlushTimeout(jsclient.Timeout) // the log's server knows of it now
	}
	if err == nil { // the connection that posts gets them back
		returned := ReturnPrefix + b.Conns.ID + "."
		_, err = b.Conns.Pub.Subscribe(returned+">", func(m *nats.Msg) { absent(strings.TrimPrefix(m.Subject, returned)) })
	}
	return b.Conns.Fail("subscribing to posts from other nodes", err)
}
