package journal

import (
	"context"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// handOverTimeout limits how long a stopping node tries to hand over leadership.
const handOverTimeout = 3 * time.Second

// handOver transfers this node's leaderships to other nodes before shutdown, so that they need not wait for an
// election timeout. It is best effort: if it fails, a normal election follows.
func (j *Journal) handOver() {
	if j.cfg.Cluster == nil || j.server == nil || j.streams[streamEvents] == nil || !j.query.IsConnected() {
		return // not a core node, or never opened
	}
	ctx, cancel := context.WithTimeout(context.Background(), handOverTimeout)
	defer cancel()
	next := "" // one successor for all streams, so that none has to move twice
	nodes, _ := j.CoreNodes(ctx)
	for _, p := range nodes {
		if p.Name != j.cfg.Node && p.Online && p.Current {
			next = p.Name
		}
	}
	j.giveLead(ctx, next)
}

// giveLead steps down from everything that this node leads, in favor of the preferred node if one is named. The
// event log goes first, because its leader takes over the other streams.
func (j *Journal) giveLead(ctx context.Context, preferred string) {
	all := j.raftGroups()
	first := slices.IndexFunc(all, func(l raftGroup) bool { return l.stream == streamEvents })
	if first > 0 {
		all[0], all[first] = all[first], all[0]
	}
	for _, l := range all {
		if l.leader == j.cfg.Node {
			j.stepDown(ctx, j.query, l.stepDown, preferred)
		}
	}
	if j.server.JetStreamIsLeader() {
		if nc, err := j.dial("manage", nats.UserInfo(systemUser, "")); err == nil {
			j.stepDown(ctx, nc, server.JSApiLeaderStepDown, preferred)
			nc.Close()
		}
	}
}

// raftGroup describes a replicated stream as this node sees it: its leader, the subject that asks the leader to
// step down, and the other replicas.
type raftGroup struct {
	stream, leader, stepDown string
	replicas                 []*server.PeerInfo
}

// raftGroups returns the streams that this node has a replica of.
func (j *Journal) raftGroups() (all []raftGroup) {
	here, err := j.server.JszAccount(&server.JSzOptions{Account: globalAccount, Streams: true})
	if err != nil {
		return nil // JetStream has stopped
	}
	for _, s := range here.Streams {
		if s.Cluster != nil && s.Cluster.RaftGroup != "" {
			all = append(all, raftGroup{s.Name, s.Cluster.Leader, "$JS.API.STREAM.LEADER.STEPDOWN." + s.Name, s.Cluster.Replicas})
		}
	}
	return all
}

const globalAccount = "$G" // the NATS account that contains all streams

// stepDown asks a leader to step down, in favor of the preferred node if one is named. It is best effort.
func (j *Journal) stepDown(ctx context.Context, nc *nats.Conn, subject, preferred string) {
	var body []byte
	if preferred != "" {
		body = []byte(`{"placement":{"preferred":"` + preferred + `"}}`)
	}
	err := stream.Bounded(ctx, stream.TryTimeout, func(ctx context.Context) error {
		_, err := nc.RequestWithContext(ctx, subject, body)
		return err
	})
	if err != nil {
		j.log.Debug().Err(err).Str("subject", subject).Msg("no response to a leader step-down request")
	}
}

// watchServer polls the local server, until the log is closed, for changes that the server does not announce:
// failure, recovery, and the loss of a stream's leadership. A node that was paused or partitioned misses the
// announcement of its successor.
func (j *Journal) watchServer() {
	look := time.NewTicker(serverPollInterval)
	defer look.Stop()
	led := map[string]bool{}
	for {
		select {
		case <-look.C:
		case <-j.closed:
			return
		}
		j.updateFailed()
		for name := range j.jet.Moves {
			leads := j.server.JetStreamIsStreamLeader(globalAccount, name)
			if led[name] && !leads {
				j.moved(name)
			}
			led[name] = leads
		}
	}
}

const serverPollInterval = 500 * time.Millisecond

const (
	// Open waits up to leadWait for one node to lead all streams, and checks every leadPause.
	leadWait  = 5 * time.Second
	leadPause = 100 * time.Millisecond
	// The event log's leader checks for streams with other leaders leadQuiet after each election, and every
	// leadEvery. Each check may take up to leadTimeout.
	leadQuiet   = time.Second
	leadEvery   = 30 * time.Second
	leadTimeout = 10 * time.Second
)

// awaitOneLeader waits up to leadWait for one node to lead all streams. Moving the leaders after startup would
// stall reads and writes.
func (j *Journal) awaitOneLeader(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, leadWait)
	defer cancel()
	for !j.takeLead(ctx) && ctx.Err() == nil {
		jsclient.Pause(ctx, leadPause)
	}
}

// keepOneLeader calls takeLead after each election, until the log is closed. Elections take seconds. If one node
// leads all streams, only the failure of that node causes an election.
func (j *Journal) keepOneLeader() {
	elected := j.jet.Elected.Wait()
	look := time.NewTimer(0)
	defer look.Stop()
	for {
		select {
		case <-elected:
			elected = j.jet.Elected.Wait()
			look.Reset(leadQuiet)
			continue
		case <-look.C:
			look.Reset(leadEvery)
		case <-j.closed:
			return
		}
		if !j.server.JetStreamIsStreamLeader(globalAccount, streamEvents) {
			continue
		}
		ctx, cancel := j.untilClosed(leadTimeout)
		j.takeLead(ctx)
		cancel()
	}
}

// untilClosed returns a context that is cancelled when the log is closed or after d.
func (j *Journal) untilClosed(d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	j.background.Go(func() {
		select {
		case <-j.closed:
			cancel()
		case <-ctx.Done():
		}
	})
	return ctx, cancel
}

// takeLead reports whether one node already leads all streams. If this node leads the event log, it also asks
// for the leadership of the other streams. It skips streams whose local replica is lagging, and asks for each
// stream at most once per leadEvery, because a failed election leaves a stream without a leader for seconds.
func (j *Journal) takeLead(ctx context.Context) bool {
	here := j.server.JetStreamIsStreamLeader(globalAccount, streamEvents)
	leads := map[string]bool{}
	for _, l := range j.raftGroups() {
		leads[l.leader] = true
		if !here || l.leader == "" || l.leader == j.cfg.Node || !j.server.JetStreamIsStreamCurrent(globalAccount, l.stream) {
			continue
		}
		if last, ok := j.asked[l.stepDown]; !ok || time.Since(last) > leadEvery {
			j.asked[l.stepDown] = time.Now()
			j.stepDown(ctx, j.query, l.stepDown, j.cfg.Node)
		}
	}
	return len(leads) == 1 && !leads[""]
}
