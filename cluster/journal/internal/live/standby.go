package live

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	// beatEvery is the interval between beats, and the longest between a standby's checks.
	beatEvery = 250 * time.Millisecond
	// silence is how long a broadcaster may send no beat before another node takes over.
	silence = time.Second
	// staleAfter is how long Recent responds without a beat. It is longer than an election.
	staleAfter = 10 * time.Second
	// askTimeout limits the wait for a broadcaster's response and for a new consumer.
	askTimeout = 500 * time.Millisecond
	// warnAfter is the number of failed attempts to broadcast that an election does not explain.
	warnAfter = 40
)

// Rank orders the nodes by how little it costs them to read the event stream. The lowest rank broadcasts.
type Rank uint8

// The ranks.
const (
	Leader  Rank = iota // the node's own server leads the event stream
	Replica             // the node has its own server
	Remote              // the node is a client of other servers
)

// rival is the last beat from another node.
type rival struct {
	id      string
	rank    Rank
	heardAt time.Time // zero if that node has left
}

func (r rival) active() bool { return time.Since(r.heardAt) < silence }

// outranks reports whether the rival keeps broadcasting if it overlaps with the given node.
func (r rival) outranks(rank Rank, id string) bool {
	precedes := r.rank < rank || r.rank == rank && r.id < id
	return r.active() && precedes
}

// hearBeat handles a beat from any node.
func (l *Shared) hearBeat(m *nats.Msg) {
	from, now := strings.TrimPrefix(m.Subject, beatPrefix), time.Now()
	if from != l.id {
		var b beat
		if err := json.Unmarshal(m.Data, &b); err != nil {
			l.cfg.Logger.Error().Err(err).Msg("skipping a broadcaster's beat that cannot be decoded")
			return
		}
		l.heads.merge(b, now)
		r := rival{id: from, rank: b.Rank}
		if !b.Leaving {
			r.heardAt = now
		}
		l.rival.Store(&r)
	}
	l.beatAt.Store(&now)
}

// standBy broadcasts whenever no other node does, or this node has a lower rank. It returns when ctx is done.
func (l *Shared) standBy(ctx context.Context) {
	for failures := 0; ctx.Err() == nil; {
		var elected <-chan struct{}
		if l.cfg.Rank() != Remote { // there are too many remote nodes to wake them together
			elected = l.cfg.Log.Elected.Wait()
		}
		var err error
		if l.needed(ctx) {
			begun := time.Now()
			if err = l.broadcast(ctx); err == nil && time.Since(begun) > beatEvery {
				failures = 0
				continue
			}
		}
		if err == nil {
			failures = 0
		} else if failures++; failures == warnAfter {
			l.cfg.Logger.Warn().Err(err).Msg("failed to broadcast new events; retrying")
		}
		select {
		case <-time.After(beatEvery - rand.N(beatEvery/4)):
		case <-elected:
		case <-ctx.Done():
		}
	}
}

// needed reports whether this node should start to broadcast.
func (l *Shared) needed(ctx context.Context) bool {
	if r := l.rival.Load(); r.active() {
		return l.cfg.Rank() < r.rank
	}
	// This node may have only just connected, or been paused.
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	_, err := l.cfg.Log.Sub.RequestWithContext(ctx, askSubject, nil)
	return err != nil
}
