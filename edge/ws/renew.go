package ws

import "time"

// A client's position is the sequence of the last event it received, or of the log when it subscribed. On an
// idle channel that position eventually expires from the log, and a reconnecting client could no longer learn
// whether it missed anything. So clients with old positions are asked to resubscribe in time, which renews them.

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

// renew asks the feeds' clients with old positions to resubscribe.
func (h *hub) renew(feeds []*feed, end uint64) {
	old, left := h.ages.old(h.cfg.Now(), end), renewalsAtOnce
	for _, f := range feeds {
		for _, s := range f.outdated(old, left) {
			s.client.lose(s, UnsubscribeInsufficient, "insufficient state")
			left--
		}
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
