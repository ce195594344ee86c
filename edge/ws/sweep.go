package ws

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
)

// grace is how long the sweep waits for an entry to arrive live before it reads the entry from the log.
const grace = 100 * time.Millisecond

// sweepAgain is the delay before a failed sweep is retried.
const sweepAgain = 250 * time.Millisecond

// sweep checks for entries that the feeds never received. It runs periodically and after the log reconnects. A
// gap is normally revealed by the next entry, but a lost final entry would go unnoticed. Entries can be lost
// when a connection between nodes fails or a queue overflows. The sweep also checks for departed nodes and for
// unreported changes of weddings.
func (h *hub) sweep() {
	timer := time.NewTimer(h.cfg.CheckInterval)
	defer timer.Stop()
	resumed, others := h.journal.Resumed(), h.others()
	for failed, reconnected := false, false; ; {
		select {
		case <-timer.C:
			h.recheckStates(false)
		case <-resumed:
			reconnected = true
			h.recheckStates(true)
		case <-h.ctx.Done():
			return
		}
		resumed, others = h.journal.Resumed(), h.checkNodes(others)
		err := h.sweepOnce(reconnected)
		if err != nil && !failed && h.ctx.Err() == nil {
			h.log.Warn().Err(err).Msg("cannot check the log for missed events; retrying")
		}
		if failed = err != nil; failed {
			timer.Reset(sweepAgain)
		} else {
			reconnected = false
			timer.Reset(h.cfg.CheckInterval)
		}
	}
}

// news is like Log.News, but asks the log only if this node's memory does not reach back to after.
func (h *hub) news(ctx context.Context, channels []string, after uint64) (newest map[string]uint64, upTo uint64, err error) {
	if newest, upTo, ok := h.journal.Recent(channels, after); ok {
		return newest, upTo, nil
	}
	return h.journal.News(ctx, channels, after)
}

// sweepOnce gets the newest sequence of all channels, and reads the missing entries.
func (h *hub) sweepOnce(reconnected bool) error {
	ctx, cancel := context.WithTimeout(h.ctx, h.cfg.CommandTimeout)
	defer cancel()
	feeds := h.sweepable()
	if len(feeds) == 0 {
		return nil
	}
	names := make([]string, len(feeds))
	after := feeds[0].swept
	for i, f := range feeds {
		names[i], after = f.name, min(after, f.swept)
	}
	news := h.news
	if reconnected { // the memory lacks what happened meanwhile
		news = h.journal.News
	}
	newest, upTo, err := news(ctx, names, after)
	if err != nil {
		return err
	}
	waited := false
	for _, f := range feeds {
		at := newest[f.name]
		if !waited && f.behind(at) {
			waited = true
			if !backoff.Sleep(ctx, grace) {
				return ctx.Err()
			}
		}
		if err := f.catchUp(ctx, at); err != nil {
			return err
		}
		if !f.behind(at) {
			f.swept = max(f.swept, upTo)
			f.skip(upTo) // gives new subscribers a recent position, which expires later
		}
	}
	return h.renew(ctx, feeds, upTo)
}

// sweepable returns the channel feeds that are neither opening nor repairing a gap. A later sweep checks the
// rest.
func (h *hub) sweepable() []*feed {
	h.mu.Lock()
	defer h.mu.Unlock()
	feeds := make([]*feed, 0, len(h.feeds))
	for _, f := range h.feeds {
		f.mu.Lock()
		if !f.pattern && !f.buffering && !f.closed {
			feeds = append(feeds, f)
		}
		f.mu.Unlock()
	}
	return feeds
}

// behind reports whether the feed is missing entries up to seq.
func (f *feed) behind(seq uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.last < seq && !f.closed
}

// catchUp reads and fans out the entries between the feed's position and upTo. If one of them also arrives live,
// the duplicate is skipped. It does nothing while the feed is repairing a gap.
func (f *feed) catchUp(ctx context.Context, upTo uint64) error {
	for {
		f.mu.Lock()
		at, busy := f.last, f.buffering || f.closed
		f.mu.Unlock()
		if busy || at >= upTo {
			return nil
		}
		entries, err := f.hub.journal.History(ctx, f.name, at, minPageSize)
		if err != nil {
			return err
		}
		if len(entries) == 0 {
			f.skip(upTo)
			return nil
		}
		f.hub.metrics.gaps.WithLabelValues("mended").Inc()
		f.fill(entries)
	}
}

// skip advances the feed's position past other channels' entries, and past its own entries that were erased
// before it received them.
func (f *feed) skip(upTo uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.last = max(f.last, upTo)
}
