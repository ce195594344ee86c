package ws

import (
	"context"
	"slices"
	"time"

	"github.com/centrifugal/protocol"
)

// A client's position is the sequence of the last event it received, or of the log when it subscribed. On an
// idle channel that position eventually expires from the log, and a reconnecting client could no longer learn
// whether it missed anything. So clients with old positions are asked to resubscribe in time, which renews them.
// Receive-only clients cannot resubscribe, so they are sent a new position instead.

// renewalsAtOnce limits the renewals per sweep, because after a restart all of a node's clients have the same
// position.
const renewalsAtOnce = 1000

// ages remembers the log's last sequence at earlier times.
type ages struct {
	every time.Duration // a quarter of the log's retention; 0 if the log keeps everything
	next  time.Time
	ends  [2]uint64 // the log's last sequence at the two most recent samples
}

// old samples the log's end if a sample is due, and returns a cutoff. Every position below the cutoff is older
// than a quarter of the retention period, and every position older than half of it is below the cutoff.
func (a *ages) old(now time.Time, end uint64) uint64 {
	if a.every > 0 && !now.Before(a.next) {
		a.ends, a.next = [2]uint64{end, a.ends[0]}, now.Add(a.every)
	}
	return a.ends[1]
}

// renew renews the old positions of the feeds' clients.
func (h *hub) renew(ctx context.Context, feeds []*feed, end uint64) error {
	old, left := h.ages.old(h.cfg.Now(), end), renewalsAtOnce
	var listeners []*subscription
	for _, f := range feeds {
		for _, s := range f.outdated(old, left) {
			if left--; s.client.wire.twoWay() {
				s.client.lose(s, UnsubscribeInsufficient, "insufficient state")
			} else {
				listeners = append(listeners, s)
			}
		}
	}
	return h.renewListeners(ctx, listeners, old)
}

// renewListeners sends receive-only clients a new position, after the log has confirmed that they missed nothing.
func (h *hub) renewListeners(ctx context.Context, subs []*subscription, old uint64) error {
	if len(subs) == 0 {
		return nil
	}
	after, names := old, make([]string, len(subs))
	for i, s := range subs {
		after, names[i] = min(after, s.position()), s.name
	}
	slices.Sort(names)
	newest, upTo, err := h.news(ctx, slices.Compact(names), after)
	if err != nil {
		return err
	}
	for _, s := range subs {
		switch last := newest[s.name]; {
		case last <= s.position():
			s.advance(upTo)
		case last <= old: // any newer entry is still on its way
			s.client.lose(s, UnsubscribeInsufficient, "insufficient state")
		}
	}
	return nil
}

func (s *subscription) position() uint64 {
	s.feed.mu.Lock()
	defer s.feed.mu.Unlock()
	return s.at
}

// advance moves a subscriber past other channels' entries, and sends it the new position.
func (s *subscription) advance(to uint64) {
	s.feed.mu.Lock()
	defer s.feed.mu.Unlock()
	if to = min(to, s.feed.last); to > s.at && !s.broken {
		s.at = to
		s.client.reply(subscribePush(s.name, &protocol.SubscribeResult{Recoverable: true, Positioned: true, Epoch: s.feed.hub.journal.Epoch(), Offset: to}))
	}
}

// outdated returns up to most live subscriptions whose position is below the given one.
func (f *feed) outdated(position uint64, most int) []*subscription {
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []*subscription
	for _, s := range f.subs {
		if len(all) == most {
			break
		}
		if !s.joining && !s.broken && s.at < position {
			all = append(all, s)
		}
	}
	return all
}
