package ws

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

const (
	// readers limits how many catching-up clients read from the log concurrently.
	readers = 8
	// firstPage is the number of events in the first read, when their size is still unknown.
	firstPage = 4
)

var errHistoryExpired = errors.New("the log no longer has the events that the client missed")

// catchUp sends a subscriber the entries after a position, as fast as the client reads them. When none are left,
// the subscription goes live.
func (h *hub) catchUp(s *subscription, at uint64) {
	limit := firstPage
	for !s.left.Load() {
		newest := s.feed.resetBuffer(s)
		page, err := h.page(s.name, at, newest, limit)
		if err != nil {
			if h.ctx.Err() == nil {
				h.log.Warn().Err(err).Str("channel", s.name).Msg("cannot send a client the events it missed; asking it to resubscribe")
				s.client.lose(s, UnsubscribeInsufficient, "insufficient state")
			}
			return
		}
		s.offer(page)
		if len(page) > 0 {
			at = page[len(page)-1].Seq
		}
		if len(page) < limit && s.feed.goLive(s, at) {
			return
		}
		if size := bytesOf(page); size > 0 {
			limit = min(max(catchUpBytes*len(page)/size, 1), pageSize)
		}
	}
}

// withFirstMissed adds the first missed entry to the reply for a client that has to catch up. SDKs derive
// hasRecoveredPublications from the reply alone.
func (h *hub) withFirstMissed(r recovery, channel string, newest uint64) recovery {
	page, err := h.page(channel, r.position, newest, 1)
	if err != nil || len(page) == 0 {
		return r // catchUp repeats the read and handles its failure
	}
	r.missed, r.size, r.position = publicationsOf(channel, page), bytesOf(page), page[0].Seq
	return r
}

// page reads a channel's next entries. It returns fewer than limit only if it has reached newest.
func (h *hub) page(channel string, at, newest uint64, limit int) ([]eventlog.Entry, error) {
	ctx, cancel := context.WithTimeout(h.ctx, h.cfg.CommandTimeout)
	defer cancel()
	if err := h.reading.Acquire(h.ctx, 1); err != nil {
		return nil, err
	}
	defer h.reading.Release(1)
	page, err := h.upTo(ctx, newest, at, func() ([]eventlog.Entry, bool, error) {
		entries, err := h.journal.History(ctx, channel, at, limit)
		return entries, len(entries) == limit, err
	})
	if err != nil {
		return nil, err
	}
	first, _, err := h.journal.Bounds(ctx) // read after the page, to detect entries that expired before the page was read
	if err == nil && at+1 < first {
		err = errHistoryExpired
	}
	return page, err
}

// offer sends entries to the client, blocking while its queue is full.
func (s *subscription) offer(page []eventlog.Entry) {
	frames := make([][]byte, 0, len(page))
	for _, e := range page {
		if all := framesOf(s.name, s.feed.hub.journal.Epoch(), e); all != nil {
			if s.deltas {
				frames = append(frames, all.since(s.client.wire, 0))
			} else {
				frames = append(frames, all.on(s.client.wire))
			}
		}
	}
	for len(frames) > 0 && !s.left.Load() {
		n, room := s.client.out.offer(frames)
		frames = frames[n:]
		if room != nil {
			<-room
		}
	}
}

// resetBuffer restarts the buffering of live entries for a subscriber. It returns the sequence of the newest
// entry before the buffer.
func (f *feed) resetBuffer(s *subscription) (newest uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s.kept, s.size, s.broken = nil, 0, false
	return f.newest
}

// goLive switches a subscriber that has all entries up to at to its buffered and live entries. It reports false
// if the buffer overflowed or the feed is closed.
func (f *feed) goLive(s *subscription, at uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed || s.broken {
		return false
	}
	f.join(s, at)
	return true
}
