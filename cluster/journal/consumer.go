package journal

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nuid"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

const (
	// An idle consumer sends a heartbeat with its position every beatEvery. A single node cannot lose messages
	// in transit, so it uses the longer beatAlone. A consumer is replaced after beatsLost missed heartbeats.
	beatEvery = 3 * time.Second
	beatAlone = 5 * time.Second
	beatsLost = 2
)

// consumer is an ephemeral, in-memory consumer on a stream's leader. It numbers its messages from 1. A gap in
// the numbers means that a message was lost. The consumer is then marked as over before any later message is
// returned, and the caller starts a new consumer after the last message it received.
type consumer struct {
	j    *Journal
	sub  *nats.Subscription
	beat time.Duration

	over      bool
	pending   uint64 // messages available when the consumer was created
	delivered uint64 // number of the last message received
	lost      time.Time
	// The counts of reconnects and leader changes when the consumer was created.
	resumes, moved uint64
	moves          *atomic.Uint64
}

// consume creates a consumer with the given policy on the stream's leader. receive must subscribe to its inbox.
//
// It uses the leader because a lagging replica could return deleted messages or miss new ones. The consumer is
// "direct", like those that JetStream uses for mirrors. A direct consumer is local to its server, so it works
// even while the cluster has no meta leader.
func (j *Journal) consume(ctx context.Context, stream, filter string, policy map[string]any, receive func(inbox string) (*nats.Subscription, error)) (*consumer, error) {
	c := &consumer{j: j, beat: beatEvery, moves: j.moves[stream]}
	if j.mode == datadir.Standalone {
		c.beat = beatAlone
	}
	c.resumes, c.moved = j.resumes.Load(), c.moves.Load()
	nc := j.sub // the same connection as the subscription, so that the server sees the inbox first
	inbox := nc.NewInbox()
	var err error
	if c.sub, err = receive(inbox); err != nil {
		return nil, err
	}
	name := nuid.Next()
	config := map[string]any{
		"name": name, "direct": true, "mem_storage": true, "num_replicas": 1,
		"filter_subject": filter, "ack_policy": "none", "replay_policy": "instant",
		"deliver_subject": inbox, "flow_control": true, "idle_heartbeat": c.beat,
	}
	for k, v := range policy {
		config[k] = v
	}
	var m *nats.Msg
	body, err := json.Marshal(map[string]any{"stream_name": stream, "action": "create", "config": config})
	if err == nil {
		m, err = nc.RequestWithContext(ctx, "$JS.API.CONSUMER.CREATE."+stream+"."+name+"."+filter, body)
	}
	if err == nil {
		err = responseError(m.Data)
	}
	var made struct {
		Pending uint64 `json:"num_pending"`
	}
	if err == nil {
		err = json.Unmarshal(m.Data, &made)
	}
	if err != nil {
		c.close()
		return nil, err
	}
	c.pending = made.Pending
	c.extendDeadline()
	return c, nil
}

// from returns a consumer policy that delivers all messages starting at seq.
func from(seq uint64) map[string]any {
	return map[string]any{"deliver_policy": "by_start_sequence", "opt_start_seq": seq}
}

func (c *consumer) close() { _ = c.sub.Unsubscribe() }

// stale reports whether a reconnect or leader change may have removed the consumer or lost its messages.
func (c *consumer) stale() bool {
	return c.resumes != c.j.resumes.Load() || c.moved != c.moves.Load()
}

// extendDeadline records that the consumer is alive.
func (c *consumer) extendDeadline() { c.lost = time.Now().Add(beatsLost * c.beat) }

// statusControl is the status of JetStream's idle heartbeats and flow control requests. Only a flow control
// request has a reply subject.
const statusControl = "100"

func isFlowControl(m *nats.Msg) bool { return m.Reply != "" && m.Header.Get("Status") == statusControl }

// take reports whether m is the next data message. It returns false for control messages and after a gap.
func (c *consumer) take(m *nats.Msg) bool {
	switch m.Header.Get("Status") {
	case "":
		_, number := sequences(m.Reply)
		if c.over = number != c.delivered+1; c.over {
			return false
		}
		c.delivered = number
		c.extendDeadline()
		return true
	case statusControl:
		c.extendDeadline()
		c.over = m.Header.Get("Nats-Last-Consumer") != strconv.FormatUint(c.delivered, 10)
	default:
		c.over = true // the consumer is gone
	}
	return false
}

// sequences returns a message's stream sequence and consumer sequence, or zeros if reply is malformed. The reply
// subject has the form $JS.ACK.<stream>.<consumer>.<times>.<sequence>.<number>..., optionally with
// <domain>.<account> after ACK.
func sequences(reply string) (stream, number uint64) {
	fields := strings.Split(reply, ".")
	at := 5
	if len(fields) >= 11 {
		at = 7
	} else if len(fields) != 9 {
		return 0, 0
	}
	stream, err := strconv.ParseUint(fields[at], 10, 64)
	if err != nil {
		return 0, 0
	}
	number, err = strconv.ParseUint(fields[at+1], 10, 64)
	if err != nil {
		return 0, 0
	}
	return stream, number
}
