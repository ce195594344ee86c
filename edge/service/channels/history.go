package channels

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// HistoryInput selects a page of a channel's events.
type HistoryInput struct {
	Name  string `path:"name" doc:"The channel, such as supplier:dashboard:42."`
	After uint64 `query:"after" doc:"Returns only events after this sequence number. 0 starts at the oldest event. Default: the newest events."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of events. Fewer are returned if they exceed 4 MiB."`

	hasAfter bool
}

// Resolve implements [huma.Resolver]. It distinguishes after=0 from a missing parameter.
func (in *HistoryInput) Resolve(ctx huma.Context) []error {
	in.hasAfter = ctx.Query("after") != ""
	return nil
}

// History is a page of a channel's events, with the log's position.
type History struct {
	Epoch  string   `json:"epoch" doc:"Identifies the log. Sequence numbers are comparable only within one epoch."`
	Offset uint64   `json:"offset" doc:"The log's current position, even if the channel has no events. A client that subscribes from this offset and epoch receives every later event."`
	Events []Logged `json:"events" nullable:"false" doc:"Oldest first."`
	Next   uint64   `json:"next,omitempty" doc:"Pass this as after to get the next page. Omitted on the last page."`
}

// Logged is a stored event with its sequence number.
type Logged struct {
	Seq   uint64          `json:"seq"`
	Event json.RawMessage `json:"event"`
}

// TransformSchema gives the raw event field its schema in the OpenAPI document.
func (Logged) TransformSchema(r huma.Registry, s *huma.Schema) *huma.Schema {
	s.Properties["event"] = r.Schema(reflect.TypeFor[event.Event](), true, "")
	return s
}

func (svc *Service) history(ctx context.Context, in *HistoryInput) (*History, error) {
	if err := visible.ReadableChannel(ctx, in.Name); err != nil {
		return nil, err
	}
	_, end, err := svc.cfg.Log.Bounds(ctx) // read first, so that no event falls between the newest one and the position
	if err != nil {
		return nil, err
	}
	entries, more, err := svc.readChannel(ctx, in)
	if err != nil {
		return nil, err
	}
	out := History{Epoch: svc.cfg.Log.Epoch(), Offset: end, Events: make([]Logged, len(entries))}
	for i, e := range entries {
		out.Events[i] = Logged{e.Seq, event.Public(e.Data)}
		out.Offset = max(out.Offset, e.Seq)
	}
	if more {
		out.Next = entries[len(entries)-1].Seq
	}
	return &out, nil
}

// maxHistoryBytes limits the size of the events in a page of history, approximately; if exceeded: the page ends early.
const maxHistoryBytes = 4 << 20

// historyPage is the number of events per read.
const historyPage = 32

// readChannel reads the events after a sequence number, or else the newest. more reports whether further events may exist.
func (svc *Service) readChannel(ctx context.Context, in *HistoryInput) (entries []eventlog.Entry, more bool, err error) {
	if !in.hasAfter {
		entries, err = newest(in.Limit, func(limit int) ([]eventlog.Entry, error) { return svc.cfg.Log.HistoryLast(ctx, in.Name, limit) })
		return entries, false, err
	}
	for after := in.After; len(entries) < in.Limit && bytesOf(entries) < maxHistoryBytes; after = entries[len(entries)-1].Seq {
		limit := min(historyPage, in.Limit-len(entries))
		page, err := svc.cfg.Log.History(ctx, in.Name, after, limit)
		if err != nil {
			return nil, false, err
		}
		entries = append(entries, page...)
		if len(page) < limit {
			return entries, false, nil
		}
	}
	return entries, true, nil
}

// Recent returns the newest events that match a pattern, without those that the caller cannot read.
func (svc *Service) Recent(ctx context.Context, pattern string, limit int) ([]eventlog.Entry, error) {
	entries, err := newest(limit, func(limit int) ([]eventlog.Entry, error) { return svc.cfg.Log.HistoryOf(ctx, pattern, limit) })
	return slices.DeleteFunc(entries, func(e eventlog.Entry) bool { return !op.CallerOf(ctx).Reaches(e.Channel) }), err
}

// newest reads the newest events, up to limit and about maxHistoryBytes. It estimates how many fit from the
// size of the newest page.
func newest(limit int, last func(limit int) ([]eventlog.Entry, error)) ([]eventlog.Entry, error) {
	entries, err := last(min(historyPage, limit))
	size := bytesOf(entries)
	mayHaveMore := limit > historyPage && len(entries) == historyPage && size < maxHistoryBytes
	if err == nil && mayHaveMore {
		entries, err = last(min(limit, historyPage*maxHistoryBytes/size))
	}
	for size := bytesOf(entries); size > maxHistoryBytes && len(entries) > historyPage; entries = entries[1:] {
		size -= len(entries[0].Data)
	}
	return entries, err
}

func bytesOf(entries []eventlog.Entry) (n int) {
	for _, e := range entries {
		n += len(e.Data)
	}
	return n
}
