package journal

import (
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/cores"
)

// A server that is frozen, cut off or no longer the leader never responds. The journal therefore repeats its requests
// and replaces its consumers as soon as it learns of such a change, instead of waiting for their timeouts.

// streamElected, followed by a stream name, is the subject on which JetStream announces a new leader
// (JSAdvisoryStreamLeaderElectedPre in nats-server's jetstream_api.go).
const streamElected = "$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED."

// followLeaders subscribes to the announcements of new leaders and changed routes.
func (j *Journal) followLeaders() error {
	_, err := j.sub.Subscribe(streamElected+"*", func(m *nats.Msg) { j.moved(m.Subject[len(streamElected):]) })
	if err == nil && j.mode == modeCluster {
		_, err = j.sub.Subscribe(cores.TopologySubject, func(*nats.Msg) { j.movedAll() })
	}
	return err
}

// followReconnects repeats the requests whose responses were lost with a connection.
func (j *Journal) followReconnects() {
	for _, nc := range []*nats.Conn{j.pub, j.sub, j.query, j.read} {
		logReconnect := nc.ReconnectHandler()
		nc.SetReconnectHandler(func(nc *nats.Conn) {
			logReconnect(nc)
			j.retrier.Moved()
			if nc == j.sub {
				j.jet.Resumes.Add(1)
				j.jet.Resumed.Notify()
			}
		})
	}
}

// moved handles a stream's leader change.
func (j *Journal) moved(name string) {
	j.writer.Moved(name)
	j.retrier.Moved()
	if n := j.jet.Moves[name]; n != nil {
		n.Add(1)
	}
	j.jet.Elected.Notify()
}

// movedAll handles a change that may have affected any stream.
func (j *Journal) movedAll() {
	for name := range j.jet.Moves {
		j.moved(name)
	}
}
