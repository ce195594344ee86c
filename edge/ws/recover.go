package ws

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

// errTooMuch means that the entries after a position do not fit in one reply.
var errTooMuch = errors.New("the missed events do not fit in one reply")

// recovery describes the publications that a client missed.
type recovery struct {
	complete bool
	missed   []*protocol.Publication
	size     int                     // bytes in missed
	behind   bool                    // the client missed more than fits in one reply
	latest   []*protocol.Publication // sent instead of missed, if the client asked for the latest event
	position uint64                  // the client's position after these publications
}

// recoverFrom finds the channel's entries after the position in req. The feed continues from at, and has fanned
// out entries up to newest. The recovery is complete only if no entry can be missing.
func (h *hub) recoverFrom(ctx context.Context, f *feed, req *protocol.SubscribeRequest, at, newest uint64) (recovery, error) {
	restart := recovery{position: at}
	if req.Epoch != "" && req.Epoch != h.journal.Epoch() {
		return restart, nil
	}
	if req.Offset == at {
		return recovery{complete: true, position: at}, nil
	}
	// The position reflects what was actually read, not the end of the log. If the read was stale, the next live
	// entry reveals the gap.
	r := recovery{complete: true, position: req.Offset}
	got, err := f.read(ctx, req.Offset, newest, req.Offset > at)
	if errors.Is(err, errTooMuch) {
		r.behind = true
		got, err = f.read(ctx, req.Offset, newest, true)
	}
	if err != nil {
		return recovery{}, err
	}
	if req.Offset > got.end || req.Offset+1 < got.first {
		return restart, nil // the position is from another log, or older than this log's retention
	}
	if r.behind || req.Offset >= at {
		return r, nil
	}
	return got.since(req.Offset, h.cfg), nil
}

// sharedRead is one history read that serves all clients waiting for it. After a node crashes, thousands of
// clients return to the same channel with the same position.
type sharedRead struct {
	offset, newest uint64 // the lowest offset and the highest newest among the waiting clients

	entries    []eventlog.Entry
	pubs       []*protocol.Publication // the entries that are valid JSON
	first, end uint64                  // the log's bounds, read after the entries so that expiry is detected
	upTo       uint64                  // the channel has no entries between offset and upTo; 0 if it has or if unknown
}

// read returns a sharedRead that starts after the call and reaches back to offset. If boundsOnly is true, it
// reads only the log's bounds.
func (f *feed) read(ctx context.Context, offset, newest uint64, boundsOnly bool) (*sharedRead, error) {
	if boundsOnly {
		r := &sharedRead{}
		var err error
		r.first, r.end, err = f.hub.bounds(ctx)
		return r, err
	}
	for {
		r, err := f.reads.join(ctx, f.hub, func(r *sharedRead, first bool) {
			if first || offset < r.offset {
				r.offset = offset
			}
			r.newest = max(r.newest, newest)
		}, f.readShared)
		if !errors.Is(err, errTooMuch) || offset == r.offset {
			return r, err
		}
		// The read was too large for a client with an older offset. That client has left the queue, so retry.
	}
}

func (f *feed) readShared(ctx context.Context, r *sharedRead) (err error) {
	h := f.hub
	r.entries, err = h.upTo(ctx, r.newest, r.offset, func() ([]eventlog.Entry, bool, error) {
		entries, err := h.first(ctx, f.name, r.offset, h.cfg.MaxRecover+1)
		if len(entries) > h.cfg.MaxRecover || bytesOf(entries) > h.cfg.MaxRecoverBytes {
			return nil, false, errTooMuch
		}
		return entries, false, err
	})
	if err != nil {
		return err
	}
	if len(r.entries) == 0 {
		if news, upTo, err := h.news(ctx, []string{f.name}, r.offset); err == nil && len(news) == 0 {
			r.upTo = upTo
		}
	}
	r.pubs = publicationsOf(f.name, r.entries)
	r.first, r.end, err = h.bounds(ctx)
	return err
}

// since returns the recovery for a client at the given offset.
func (r *sharedRead) since(offset uint64, cfg Config) recovery {
	from, _ := slices.BinarySearchFunc(r.entries, offset+1, func(e eventlog.Entry, seq uint64) int { return cmp.Compare(e.Seq, seq) })
	rest := r.entries[from:]
	if len(rest) == 0 {
		return recovery{complete: true, position: max(offset, r.upTo)}
	}
	size := bytesOf(rest)
	if len(rest) > cfg.MaxRecover || size > cfg.MaxRecoverBytes {
		return recovery{complete: true, position: offset, behind: true}
	}
	from, _ = slices.BinarySearchFunc(r.pubs, offset+1, func(p *protocol.Publication, seq uint64) int { return cmp.Compare(p.Offset, seq) })
	return recovery{complete: true, missed: r.pubs[from:], size: size, position: rest[len(rest)-1].Seq}
}

// upTo calls read until its entries reach newest, which a lagging replica may not have yet. It returns early if
// that entry was erased or if read reports that there are more.
func (h *hub) upTo(ctx context.Context, newest, seq uint64, read func() (entries []eventlog.Entry, more bool, err error)) ([]eventlog.Entry, error) {
	for try := 1; ; try++ {
		entries, more, err := read()
		if err != nil || more || newest <= seq {
			return entries, err
		}
		if n := len(entries); n > 0 && entries[n-1].Seq >= newest {
			return entries, nil
		}
		if there, err := h.journal.HasEvent(ctx, newest); err != nil || !there {
			return entries, err
		}
		if try == repairTries {
			return nil, errEntryMissing
		}
		if !awaitRepair(ctx, try) {
			return nil, ctx.Err()
		}
	}
}

// latest returns the channel's newest publication, if the subscribe request's data asks for it. The offset is
// cleared, because the subscriber's position is already past it. Newer publications arrive live.
func (h *hub) latest(ctx context.Context, req *protocol.SubscribeRequest, channel string, position uint64) ([]*protocol.Publication, error) {
	var asks struct{ Latest bool }
	if len(req.Data) == 0 || json.Unmarshal(req.Data, &asks) != nil || !asks.Latest { // data may be arbitrary
		return nil, nil
	}
	entries, err := h.journal.HistoryLast(ctx, channel, 1)
	if err != nil || len(entries) == 0 || entries[0].Seq > position {
		return nil, err
	}
	pubs := publicationsOf(channel, entries)
	for _, p := range pubs {
		p.Offset = 0
	}
	return pubs, nil
}
