package journal

import (
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Nodes of earlier releases get their live events from JetStream's RePublish, on subjects that this release does not
// use. RePublish is expensive (see package live), so it is on only while such a node is in the cluster. If it is off too
// early, that node still finds its channels' events in the log, up to 2 s late.

// republishLinger is how long RePublish stays on without a node that needs it. It covers a node that has turned it on
// and is still starting, and one that gossip briefly suspects.
const republishLinger = 30 * time.Second

// republishing decides whether the event stream has RePublish. It is safe for concurrent use.
type republishing struct {
	mu            sync.Mutex
	unneededSince time.Time // zero unless RePublish is on without need
}

// wantedRePublish returns the setting that the event stream should have instead of the current one. Any node turns it
// on, but only one turns it off, because the nodes' views of the cluster may differ.
func (j *Journal) wantedRePublish(current *jetstream.RePublish, now time.Time) *jetstream.RePublish {
	needed := j.cfg.HasOlderNodes != nil && j.cfg.HasOlderNodes()
	r := &j.republishing
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case needed && current == nil:
		r.unneededSince = time.Time{}
		return &jetstream.RePublish{Source: "ev.*.>", Destination: "live.>"}
	case needed || current == nil:
		r.unneededSince = time.Time{}
	case r.unneededSince.IsZero():
		r.unneededSince = now
	case now.Sub(r.unneededSince) >= republishLinger && j.leadsRetention():
		r.unneededSince = time.Time{}
		return nil
	}
	return current
}
