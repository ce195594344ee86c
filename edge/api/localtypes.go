package api

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

// KnownType is an event type to offer in a form.
type KnownType struct {
	EventType
	Recent bool // the type occurs in recent events that the caller can read
}

// KnownTypes returns the types of recent events, followed by the rest of the catalog. Each group is sorted by
// title. A caller without the scopes for recent-channels gets only the catalog.
func (l Local) KnownTypes(ctx context.Context) []KnownType {
	recent := map[string]bool{}
	if found, err := call(ctx, l, "recent-channels", l.api.recentTypes, &struct{}{}); err == nil {
		recent = *found
	}
	var all []KnownType
	for _, t := range l.api.cfg.EventTypes.All() {
		t.Title = cmp.Or(t.Title, eventtypes.TitleOf(t.Name))
		all = append(all, KnownType{t, recent[t.Name]})
		delete(recent, t.Name)
	}
	for name := range recent {
		all = append(all, KnownType{EventType{Name: name, Title: eventtypes.TitleOf(name)}, true})
	}
	slices.SortFunc(all, func(a, b KnownType) int {
		if a.Recent != b.Recent {
			return map[bool]int{true: -1, false: 1}[a.Recent]
		}
		return cmp.Or(cmp.Compare(a.Title, b.Title), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// recentTypes returns the types of the newest events that the caller can read.
func (a *API) recentTypes(ctx context.Context, _ *struct{}) (*map[string]bool, error) {
	entries, err := newest(foundAmong, func(limit int) ([]journal.Entry, error) { return a.cfg.History.HistoryOf(ctx, "**", limit) })
	if err != nil {
		return nil, err
	}
	types, who := map[string]bool{}, callerOf(ctx).Caller
	for _, e := range entries {
		var head struct{ Type string }
		if who.Reaches(e.Channel) && json.Unmarshal(e.Data, &head) == nil && head.Type != "" {
			types[head.Type] = true
		}
	}
	return &types, nil
}
