package integrity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A message on these subjects asks nodes to verify their files of the stream that it names.
const (
	verifyAllSubject = "wedsync.verify"
	verifySubject    = "wedsync.verify." // followed by a node's name
)

// slowDisk is the read rate, in bytes per second, for which a verification's timeout allows.
const slowDisk = 10 << 20

// verifyResponse is empty if the files are intact.
type verifyResponse struct {
	Error   string `json:"error,omitempty"`
	Damaged bool   `json:"damaged,omitempty"`
}

// Connect gives the checker its connection. If the node has files, other nodes can then ask it to verify them.
func (c *Checker) Connect(nc *nats.Conn) error {
	if c.nc = nc; c.Dir == nil {
		return nil
	}
	for _, subject := range []string{verifyAllSubject, verifySubject + c.Node} {
		if _, err := nc.Subscribe(subject, c.handleVerification); err != nil {
			return err
		}
	}
	return nil
}

func (c *Checker) handleVerification(m *nats.Msg) {
	var r verifyResponse
	if name := string(m.Data); layout.Contents[name] == "" {
		r.Error = fmt.Sprintf("there is no stream %.40q", name)
	} else if err := c.VerifyStream(c.Life, name); err != nil {
		r = verifyResponse{Error: err.Error(), Damaged: errors.Is(err, logerr.ErrDamaged)}
	}
	data, _ := json.Marshal(r) // its fields always encode
	_ = m.Respond(data)        // not every sender waits for the result
}

// VerifyLeader asks the leader in a stream's state to verify its files.
func VerifyLeader(ctx context.Context, nc *nats.Conn, info *jetstream.StreamInfo) error {
	name, leader := info.Config.Name, info.Cluster.Leader
	ctx, cancel := context.WithTimeout(ctx, time.Minute+time.Duration(info.State.Bytes/slowDisk)*time.Second)
	defer cancel()
	m, err := nc.RequestWithContext(ctx, verifySubject+leader, []byte(name))
	var r verifyResponse
	if err == nil {
		err = json.Unmarshal(m.Data, &r)
	}
	switch {
	case err != nil:
		return fmt.Errorf("asking node %s to verify its files: %w", leader, err)
	case r.Damaged:
		return fmt.Errorf("on node %s, %w%s", leader, logerr.ErrDamaged, strings.TrimPrefix(r.Error, logerr.ErrDamaged.Error()))
	case r.Error != "":
		return fmt.Errorf("%w: node %s cannot verify its files: %s", stream.ErrUnavailable, leader, r.Error)
	}
	return nil
}

// RequestVerification asks a node to verify its files of a stream, without waiting for the result.
func (c *Checker) RequestVerification(node, name string) {
	_ = c.nc.Publish(verifySubject+node, []byte(name))
}
