package journal

import (
	"context"

	"github.com/wedsync/wedsync/cluster/journal/internal/topic"
)

// Topic is a broadcast channel between nodes over the log connection. Messages are not stored. They arrive at
// most once, in order for each sender. A Topic is safe for concurrent use.
type Topic = topic.Topic

// MaxTold is the maximum size of a topic message, in bytes.
const MaxTold = topic.MaxTold

// Join subscribes to a topic. heard is called with each message from another node, and may keep the slice.
//
// Join first requests a snapshot of the current state and passes the first node's response to heard, if one
// arrives before ctx is done. After that, present supplies the snapshot for nodes that join later, in messages
// of at most MaxTold bytes. Both functions must be safe for concurrent use.
func (j *Journal) Join(ctx context.Context, name string, heard func([]byte), present func() [][]byte) (*Topic, error) {
	if err := j.alive(); err != nil {
		return nil, err
	}
	return topic.Node{ID: j.id, Pub: j.pub, Sub: j.sub, Logger: j.log, Fail: j.fail}.Join(ctx, name, heard, present)
}
