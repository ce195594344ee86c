package mappings

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/op"
)

// PreviewMappingInputBody is a mapping to compare with the stored one.
type PreviewMappingInputBody struct {
	Mapping Mapping `json:"mapping" doc:"The mapping, in the format for PUT. It is compared with the stored mapping that has the same id, if any."`
	Last    int     `json:"last,omitempty" default:"100" minimum:"1" maximum:"1000" doc:"How many recent events to compare, from channels that match the stored or the new pattern. Fewer are used if they exceed 4 MiB."`
}

func (svc *Service) previewMapping(ctx context.Context, in *op.Body[PreviewMappingInputBody]) (*routing.Comparison, error) {
	m := in.Body.Mapping.Event(in.Body.Mapping.ID)
	if err := registry.CheckMapping(m); err != nil {
		return nil, err
	}
	who, asked := op.CallerOf(ctx), m.ID
	if err := svc.mappingProblem(who, &m); err != nil {
		return nil, err
	}
	if stored, there := svc.cfg.Registry.Mapping(asked); there && svc.mappingProblem(who, &stored) != nil {
		m.ID = op.NewID(mappingIDs) // treat another owner's mapping as nonexistent, and leave it in effect
	}
	svc.keepOffered(&m)
	patterns := []string{m.Pattern}
	if stored, err := svc.Visible(ctx, m.ID); err == nil && stored.Pattern != m.Pattern {
		patterns = append(patterns, stored.Pattern)
	}
	events, err := svc.newestOf(ctx, patterns, in.Body.Last)
	if err != nil {
		return nil, err
	}
	c, err := svc.cfg.Engine.Compare(ctx, m, events)
	shown := func(id string) string {
		if id == m.ID {
			return asked
		}
		if _, unknown := svc.Visible(ctx, id); unknown != nil {
			return "" // the caller cannot access this mapping
		}
		return id
	}
	for i := range c.Differences {
		d := &c.Differences[i]
		d.Before.Mapping, d.After.Mapping = shown(d.Before.Mapping), shown(d.After.Mapping)
	}
	return &c, err
}

// newestOf returns the newest events on channels that match any of the patterns, oldest first.
func (svc *Service) newestOf(ctx context.Context, patterns []string, limit int) ([]*event.Event, error) {
	var entries []eventlog.Entry
	for _, p := range patterns {
		more, err := svc.cfg.Channels.Recent(ctx, p, limit)
		if err != nil {
			return nil, err
		}
		entries = append(entries, slices.DeleteFunc(more, func(e eventlog.Entry) bool { return event.Hides(p, e.Channel) })...)
	}
	slices.SortFunc(entries, func(a, b eventlog.Entry) int { return cmp.Compare(a.Seq, b.Seq) })
	entries = slices.CompactFunc(entries, func(a, b eventlog.Entry) bool { return a.Seq == b.Seq })
	entries = entries[max(0, len(entries)-limit):]
	events := make([]*event.Event, 0, len(entries))
	for _, e := range entries {
		ev := &event.Event{Seq: e.Seq}
		if json.Unmarshal(e.Data, ev) == nil { // the router skips unreadable events too
			events = append(events, ev)
		}
	}
	return events, nil
}
