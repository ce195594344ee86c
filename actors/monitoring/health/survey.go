package health

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// Kind is the kind of the request for another node's reports.
const Kind = "actors.healths"

// healthsPage is the number of integrations in one response. A health report is about 400 bytes.
const healthsPage = 1000

// healthsRequest selects the reports of a node's actors.
type healthsRequest struct {
	After     string   `json:"after"`             // return the integrations whose IDs sort after this one
	IDs       []string `json:"ids,omitempty"`     // return only these integrations
	Notable   bool     `json:"notable,omitempty"` // of each vendor's healthy integrations without late deliveries, return only one
	Scheduled bool     `json:"held,omitempty"`    // also count the scheduled deliveries
}

type healthsResponse struct {
	Healths   []event.Health             `json:"healths"`
	More      bool                       `json:"more"`
	Last      string                     `json:"last,omitempty"` // the last ID that the response covers
	Scheduled map[string]scheduled.Count `json:"held"`           // never nil
}

// surveyResult is what the leaseholders have reported, by integration.
type surveyResult struct {
	live           map[string]event.Health
	scheduled      map[string]scheduled.Count
	lacksScheduled bool            // some node did not report the requested counts
	silent         map[string]bool // the nodes that did not respond completely
}

// survey asks the nodes that own the requested integrations for their reports.
func (s *Service) survey(ctx context.Context, r healthsRequest) *surveyResult {
	found := &surveyResult{silent: map[string]bool{}}
	found.live, found.scheduled = s.reportsHere(ctx, r)
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	byNode := map[string][]string{}
	for _, id := range r.IDs {
		owner := s.shards.AssignedNode(id)
		byNode[owner] = append(byNode[owner], id)
	}
	nodes := collect.Filter(s.OtherNodes(), func(node string) bool { return r.IDs == nil || byNode[node] != nil })
	remote.AskEach(nodes, func(node string) ([]healthsResponse, error) {
		own := r
		own.IDs = byNode[node]
		return s.healthsOf(ctx, node, own)
	}, func(node string, pages []healthsResponse, err error) {
		for _, page := range pages {
			for _, h := range page.Healths {
				found.live[h.Integration] = h
			}
			maps.Copy(found.scheduled, page.Scheduled)
		}
		if err != nil {
			found.silent[node] = true
			found.lacksScheduled = r.Scheduled
			s.Log.Warn().Err(err).Str("peer", node).Msg("a node did not report the health of its integrations; their state is unknown")
		}
	})
	return found
}

// healthsOf fetches the reports of a node. On an error, it also returns the pages received so far.
func (s *Service) healthsOf(ctx context.Context, node string, r healthsRequest) (pages []healthsResponse, err error) {
	for {
		a, err := remote.Ask[healthsResponse](ctx, s.Peers, node, Kind, r)
		if err != nil {
			return pages, err
		}
		pages = append(pages, a)
		if !a.More || a.Last <= r.After {
			return pages, nil
		}
		r.After = a.Last
	}
}

// Handler returns the handler for the requests from other nodes.
func (s *Service) Handler() peers.Handler { return remote.Serve(s.serveHealths) }

// serveHealths returns one page of this node's reports to another node.
func (s *Service) serveHealths(ctx context.Context, r healthsRequest) (healthsResponse, error) {
	live, counts := s.reportsHere(ctx, r)
	ids := slices.AppendSeq(slices.Collect(maps.Keys(live)), maps.Keys(counts))
	ids = slices.DeleteFunc(ids, func(id string) bool { return id <= r.After })
	slices.Sort(ids)
	ids = slices.Compact(ids)
	a := healthsResponse{More: len(ids) > healthsPage, Scheduled: map[string]scheduled.Count{}}
	for _, id := range ids[:min(len(ids), healthsPage)] {
		if h, ok := live[id]; ok {
			a.Healths = append(a.Healths, h)
		}
		if count, ok := counts[id]; ok {
			a.Scheduled[id] = count
		}
		a.Last = id
	}
	return a, nil
}

// reportsHere returns the requested reports and counts of this node's shards.
func (s *Service) reportsHere(ctx context.Context, r healthsRequest) (live map[string]event.Health, counts map[string]scheduled.Count) {
	live = s.actors.Survey(ctx, r.IDs)
	counts = map[string]scheduled.Count{}
	if r.Scheduled {
		counts = s.shards.Scheduled(r.IDs)
	}
	if r.Notable {
		works := map[string]bool{} // by vendor
		maps.DeleteFunc(live, func(_ string, h event.Health) (repeats bool) {
			if h.State == event.Healthy && h.Late == 0 {
				repeats = works[h.Vendor]
				works[h.Vendor] = true
			}
			return repeats
		})
	}
	return live, counts
}
