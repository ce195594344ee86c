package jsclient

import (
	"fmt"
	"sync"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Freshness recognizes the state of a stream that comes from an outdated replica. Such a replica responds if it knows
// no leader, or if it was the leader before a partition. The zero value is ready for concurrent use.
type Freshness struct {
	mu     sync.Mutex
	newest map[string]position // by stream
}

// position is a stream's last sequence, as seen after a number of reconnects.
type position struct{ resumes, last uint64 }

// Begin is called before a stream's state is requested, and returns the function that checks the response. That
// function fails with stream.ErrUnavailable if the response is outdated. resumes is the number of reconnects. Earlier
// responses count only until the next reconnect, because the servers may have been restored from a backup.
func (f *Freshness) Begin(name string, resumes uint64) (check func(*jetstream.StreamInfo) error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	known := f.newest[name]
	return func(info *jetstream.StreamInfo) error {
		switch {
		case info.Config.Replicas <= 1:
			return nil
		case info.Cluster == nil || info.Cluster.Leader == "":
			return fmt.Errorf("%w: %s has no leader", stream.ErrUnavailable, name)
		case known.resumes == resumes && info.State.LastSeq < known.last:
			return fmt.Errorf("%w: a former leader of %s responded", stream.ErrUnavailable, name)
		}
		f.note(name, position{resumes, info.State.LastSeq})
		return nil
	}
}

func (f *Freshness) note(name string, p position) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.newest == nil {
		f.newest = map[string]position{}
	}
	if old := f.newest[name]; p.resumes > old.resumes || p.resumes == old.resumes && p.last > old.last {
		f.newest[name] = p
	}
}
