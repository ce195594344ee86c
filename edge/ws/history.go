package ws

import (
	"context"
	"slices"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

// history returns a channel's publications: oldest first after a position, or in reverse, newest first before a
// position. Without a position it starts at the beginning or the end. If the result does not fit in one reply it
// returns fewer than requested, and the client continues from the last offset.
func (c *client) history(ctx context.Context, req *protocol.HistoryRequest) (*protocol.HistoryResult, *protocol.Error) {
	pattern, err := event.ParsePattern(req.Channel)
	if err != nil {
		return nil, replyError(ErrUnknownChannel, err.Error())
	}
	kind, id := c.server.hub.stateOf(req.Channel)
	switch refused := c.checkReadable(pattern); {
	case refused != nil && c.subscriptionTo(req.Channel) == nil: // a subscription may have its own token
		return nil, refused
	case !pattern.IsChannel():
		return nil, replyError(ErrNotAvailable, "a pattern has no history; request the history of a channel")
	case c.server.hub.isList(req.Channel):
		return nil, replyError(ErrNotAvailable, "a list of weddings has no history; subscribe to get the whole list")
	case kind != nil:
		return c.stateHistory(ctx, kind, id, req)
	case req.Reverse && req.Since != nil && req.Since.Offset == 0:
		return nil, replyError(ErrBadRequest, "there is no history before offset 0; omit since to read backward from the end")
	case req.Since != nil && req.Since.Epoch != "" && req.Since.Epoch != c.server.hub.journal.Epoch():
		return nil, replyError(ErrUnrecoverable, "unrecoverable position")
	}
	_, last, err := c.server.hub.journal.Bounds(ctx)
	var entries []eventlog.Entry
	if err == nil {
		entries, err = c.entries(ctx, pattern.String(), req)
	}
	if err != nil {
		c.log().Warn().Err(err).Str("channel", req.Channel).Msg("reading history failed")
		return nil, replyError(ErrInternal, "the event log is unavailable")
	}
	res := &protocol.HistoryResult{
		Epoch:        c.server.hub.journal.Epoch(),
		Offset:       last,
		Publications: publicationsOf(pattern.String(), entries),
	}
	for _, e := range entries {
		res.Offset = max(res.Offset, e.Seq)
	}
	return res, nil
}

func (c *client) entries(ctx context.Context, channel string, req *protocol.HistoryRequest) ([]eventlog.Entry, error) {
	cfg := c.server.cfg
	limit := int(req.Limit)
	if limit < 0 || limit > cfg.MaxRecover {
		limit = cfg.MaxRecover
	}
	if limit == 0 {
		return nil, nil
	}
	if req.Reverse {
		entries, err := c.server.hub.last(ctx, channel, req.Since, limit)
		slices.Reverse(entries)
		return fitting(entries, cfg.MaxRecoverBytes), err
	}
	entries, err := c.server.hub.first(ctx, channel, req.GetSince().GetOffset(), limit)
	return fitting(entries, cfg.MaxRecoverBytes), err
}

const (
	// minPageSize is the number of entries to read while their size is unknown.
	minPageSize = 32
	// pageSize is the largest number of entries in one read.
	pageSize = 256
)

// nextPageSize estimates how many entries fit in a reply, given that n entries took size bytes. The result is
// between minPageSize and pageSize.
func (h *hub) nextPageSize(n, size int) int {
	return min(max(minPageSize, h.cfg.MaxRecoverBytes*n/max(size, 1)), pageSize)
}

func bytesOf(entries []eventlog.Entry) (n int) {
	for _, e := range entries {
		n += len(e.Data)
	}
	return n
}

// first returns up to limit entries after a position. It stops early once they exceed the size of a reply.
func (h *hub) first(ctx context.Context, channel string, after uint64, limit int) ([]eventlog.Entry, error) {
	var all []eventlog.Entry
	for size, page := 0, minPageSize; ; page = h.nextPageSize(len(all), size) {
		page = min(page, limit-len(all))
		got, err := h.journal.History(ctx, channel, after, page)
		if err != nil {
			return nil, err
		}
		all = append(all, got...)
		if size += bytesOf(got); len(got) < page || len(all) == limit || size > h.cfg.MaxRecoverBytes {
			return all, nil
		}
		after = all[len(all)-1].Seq
	}
}

// last returns the newest limit entries in ascending order, or about as many as fit in a reply. If before is
// set, it returns only earlier entries. The log can only be read forward, so last reads ever larger ranges
// before the position until it has enough.
func (h *hub) last(ctx context.Context, channel string, before *protocol.StreamPosition, limit int) ([]eventlog.Entry, error) {
	if before == nil {
		entries, err := h.journal.HistoryLast(ctx, channel, min(limit, minPageSize))
		fits := h.cfg.MaxRecoverBytes * minPageSize / max(bytesOf(entries), 1)
		mayHaveMore := limit > minPageSize && len(entries) == minPageSize && fits > minPageSize
		if err == nil && mayHaveMore {
			entries, err = h.journal.HistoryLast(ctx, channel, min(limit, fits))
		}
		return entries, err
	}
	first, end, err := h.journal.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	end = min(before.Offset, end+1)
	for back := uint64(2 * limit); ; back *= 4 {
		after := end - min(back, end)
		entries, enough, err := h.between(ctx, channel, after, end, limit)
		if err != nil || enough || after < first {
			return entries, err
		}
	}
}

// between returns the last entries between two sequences. enough is true if it found limit entries or filled a
// reply.
func (h *hub) between(ctx context.Context, channel string, after, before uint64, limit int) (last []eventlog.Entry, enough bool, err error) {
	for n, read, size, page := 0, 0, 0, minPageSize; ; page = h.nextPageSize(n, read) {
		got, err := h.journal.History(ctx, channel, after, page)
		if err != nil {
			return nil, false, err
		}
		for _, e := range got {
			if e.Seq >= before {
				return last, enough || len(last) == limit, nil
			}
			last, size = append(last, e), size+len(e.Data)
			for len(last) > limit || size > h.cfg.MaxRecoverBytes && len(last) > 1 {
				size -= len(last[0].Data)
				last[0], last, enough = eventlog.Entry{}, last[1:], true
			}
		}
		if len(got) < page {
			return last, enough || len(last) == limit, nil
		}
		n, read, after = n+len(got), read+bytesOf(got), got[len(got)-1].Seq
	}
}

// fitting returns the longest prefix of entries that fits in size bytes, and always at least one entry.
func fitting(entries []eventlog.Entry, size int) []eventlog.Entry {
	for i, e := range entries {
		if size -= len(e.Data); size < 0 && i > 0 {
			return entries[:i]
		}
	}
	return entries
}
