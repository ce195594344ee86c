package observer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// States of an actor, from worst to best.
const (
	stuck      = "stuck"
	restarting = "restarting"
	suspended  = "suspended"
	backoff    = "backoff"
	paused     = "paused"
	running    = "running"
)

// stuckAfter is how long a message must be in progress before its actor is reported as stuck. Actors leave I/O to
// workers, so a message normally takes microseconds.
const stuckAfter = time.Second

// ActorStatus describes one actor or job.
type ActorStatus struct {
	Node        string         `json:"node"`
	Shard       *int           `json:"shard,omitempty" doc:"Omitted for a host, and for a job of the whole node."`
	Kind        string         `json:"kind" doc:"host, shard, integration, channel, wedding or job."`
	ID          string         `json:"id,omitempty" doc:"The name of the channel or job, or the id of the integration or wedding."`
	State       string         `json:"state" doc:"From worst to best: stuck (one message has been in progress for a second or more), restarting (after a panic), suspended (after repeated panics), backoff (waiting before it calls the vendor again), paused or running."`
	Mailbox     int            `json:"mailbox" doc:"The number of messages waiting, not counting the one in progress."`
	BusyFor     event.Duration `json:"busyFor,omitzero" doc:"How long the current message has been in progress."`
	Breaker     string         `json:"breaker,omitempty" doc:"The state of an integration's circuit breaker: closed, open or half-open."`
	NextAttempt time.Time      `json:"nextAttempt,omitzero" doc:"When an integration's backoff ends."`
	Restarts    uint64         `json:"restarts" doc:"The number of restarts after a panic, since the actor started on this node."`
	RestartAt   time.Time      `json:"restartAt,omitzero" doc:"When a restarting actor will be restarted."`
	LastPanic   *ActorPanic    `json:"lastPanic,omitempty"`
}

// ActorPanic describes a panic in an actor.
type ActorPanic struct {
	Text string    `json:"text" doc:"The first 200 characters. The node's log has the full text and the stack trace."`
	At   time.Time `json:"at"`
}

// status reads the handle. now is compared with the end of the backoff.
func (h *handle) status(node string, now time.Time) ActorStatus {
	s := ActorStatus{
		Node: node, Kind: h.name.Kind, ID: h.name.ID, State: running, Restarts: h.failures.restarts.Load(),
		Mailbox: max(h.mailbox.UserMessageCount(), 0), // a message can be taken before it is counted
	}
	if s.Kind != Host {
		s.Shard = &h.name.Shard
	}
	if since := h.busySince.Load(); since != 0 {
		s.BusyFor = event.Duration(time.Since(h.spawned) - time.Duration(since-1))
	}
	if calls := h.calls.Load(); calls != nil {
		s.Breaker = calls.Breaker
		if calls.NextAttempt.After(now) {
			s.NextAttempt = calls.NextAttempt.UTC()
		}
		switch {
		case calls.Suspended:
			s.State = suspended
		case calls.Paused:
			s.State = paused
		case calls.Breaker != "closed" || !s.NextAttempt.IsZero():
			s.State = backoff
		}
	}
	if h.down.Load() {
		s.State = restarting
		if at := h.restartAt.Load(); at != nil {
			s.RestartAt = at.UTC()
		}
	}
	s.LastPanic = h.failures.last.Load() // read after down, so that a restarting actor always has a panic
	if time.Duration(s.BusyFor) >= stuckAfter {
		s.State = stuck
	}
	return s
}

// worstFirst orders actors by state, then by restarts and mailbox depth. Equally healthy actors are ordered by their
// place in the supervision tree, so that a list changes little from one reading to the next.
func worstFirst(a, b ActorStatus) int {
	if c := cmp.Or(cmp.Compare(rank(a.State), rank(b.State)), cmp.Compare(b.Restarts, a.Restarts), cmp.Compare(b.Mailbox, a.Mailbox)); c != 0 {
		return c
	}
	if c := lastPanicAt(b).Compare(lastPanicAt(a)); c != 0 { // a job can survive a panic without a restart
		return c
	}
	if (a.Shard == nil) != (b.Shard == nil) { // the jobs of all nodes come before the many jobs of their shards
		return cmp.Compare(shardOf(a), shardOf(b))
	}
	return cmp.Or(compareKinds(a.Kind, b.Kind), strings.Compare(a.Node, b.Node), cmp.Compare(shardOf(a), shardOf(b)), strings.Compare(a.ID, b.ID))
}

// rank returns a lower number for a worse state. A state that only a newer release knows comes first.
func rank(state string) int {
	return slices.Index([]string{stuck, restarting, suspended, backoff, paused, running}, state)
}

func compareKinds(a, b string) int {
	return cmp.Compare(slices.Index(Kinds(), a), slices.Index(Kinds(), b))
}

func lastPanicAt(s ActorStatus) time.Time {
	if s.LastPanic == nil {
		return time.Time{}
	}
	return s.LastPanic.At
}

func shardOf(s ActorStatus) int {
	return *cmp.Or(s.Shard, new(-1))
}
