package quota

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// A reservation under an account's rate limit cannot be passed. Each node therefore holds only a few at a time, and its other
// senders wait in a line. Urgent senders have a line of their own, so that they also pass the senders on other nodes.

const (
	// reserveAhead is how much of an account's rate a node reserves for calls that are not urgent. It covers the time that
	// the next sender needs to make its reservation.
	reserveAhead = 500 * time.Millisecond
	// mostReserved limits those reservations.
	mostReserved = 1000
	// urgentFactor is how many urgent reservations a node may hold for each other one.
	urgentFactor = 9
)

// rateLines has the lines that are not empty.
type rateLines struct {
	mu    sync.Mutex
	lines map[lineKey]*turns.Line
}

type lineKey struct {
	account string
	urgent  bool
}

// RatePlace is a sender's place in the line for a reservation.
type RatePlace struct {
	Rank  turns.Rank
	Ahead int // the senders that were in the line when it joined

	all   *rateLines
	key   lineKey
	place *turns.Place
}

// LineUp adds a sender to this node's line for a rate-limited account. wake runs when the sender may call
// [Accounts.ReserveCall], and must not block. The sender must leave when its reserved time has come, or when it gives up.
func (a *Accounts) LineUp(account *event.Integration, rank turns.Rank, wake func()) *RatePlace {
	all, key := &a.rateLines, lineKey{account.ID, rank.Class() == priority.Urgent}
	all.mu.Lock()
	defer all.mu.Unlock()
	line := all.lines[key]
	if line == nil {
		line = new(turns.Line)
		collect.Put(&all.lines, key, line)
	}
	line.Limit = max(int(min(account.Limits.PerSecond*reserveAhead.Seconds(), mostReserved)), 1)
	if key.urgent {
		line.Limit *= urgentFactor
	}
	p := &RatePlace{Rank: rank, Ahead: line.Len(), all: all, key: key}
	p.place = line.Join(rank, wake)
	return p
}

// Called reports whether the sender may make its reservation.
func (p *RatePlace) Called() bool {
	p.all.mu.Lock()
	defer p.all.mu.Unlock()
	return p.place.Called()
}

// Leave makes room for the next sender. Call it once.
func (p *RatePlace) Leave() {
	p.all.mu.Lock()
	defer p.all.mu.Unlock()
	line := p.all.lines[p.key]
	line.Leave(p.place)
	if line.Len() == 0 {
		delete(p.all.lines, p.key)
	}
}
