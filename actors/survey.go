package actors

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/cluster/journal"
)

// healthsPage is the number of integrations in one response. A health report is about 400 bytes.
const healthsPage = 1000

// healthsRequest selects the reports of a node's actors. Earlier releases know only After, and return all reports.
type healthsRequest struct {
	After   string   `json:"after"`             // return the integrations whose IDs sort after this one
	IDs     []string `json:"ids,omitempty"`     // return only these integrations
	Notable bool     `json:"notable,omitempty"` // of each vendor's healthy integrations without late deliveries, return only one
	Held    bool     `json:"held,omitempty"`    // also count the held deliveries
}

type healthsResponse struct {
	Healths []event.Health `json:"healths"`
	More    bool           `json:"more"`
	// Earlier releases do not set the remaining fields.
	Last string                       `json:"last,omitempty"` // the last ID that the response covers
	Held map[string]journal.HeldCount `json:"held"`           // never nil
}

// surveyResult is what the shard owners have reported, by integration.
type surveyResult struct {
	live      map[string]event.Health
	held      map[string]journal.HeldCount
	lacksHeld bool            // held was requested, but some node did not report it
	silent    map[string]bool // the nodes that did not respond completely
}

// survey asks the nodes that own the requested integrations for their reports.
func (s *System) survey(ctx context.Context, r healthsRequest) *surveyResult {
	found := &surveyResult{silent: map[string]bool{}}
	found.live, found.held = s.reportsHere(ctx, r)
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	byOwner := map[string][]string{}
	for _, id := range r.IDs {
		owner := s.cfg.Placement.Owner(s.cfg.Journal.ShardOf(id))
		byOwner[owner] = append(byOwner[owner], id)
	}
	nodes := collect.Filter(s.otherNodes(), func(node string) bool { return r.IDs == nil || byOwner[node] != nil })
	deps.AskEach(nodes, func(node string) ([]healthsResponse, error) {
		own := r
		own.IDs = byOwner[node]
		return s.healthsOf(ctx, node, own)
	}, func(node string, pages []healthsResponse, err error) {
		for _, page := range pages {
			for _, h := range page.Healths {
				found.live[h.Integration] = h
			}
			maps.Copy(found.held, page.Held)
			found.lacksHeld = found.lacksHeld || r.Held && page.Held == nil
		}
		if err != nil {
			found.silent[node], found.lacksHeld = true, r.Held
			s.log.Warn().Err(err).Str("peer", node).Msg("a node did not report the health of its integrations; their state is unknown")
		}
	})
	return found
}

// healthsOf fetches the reports of a node. On an error, it also returns the pages received so far.
func (s *System) healthsOf(ctx context.Context, node string, r healthsRequest) (pages []healthsResponse, err error) {
	for {
		a, err := deps.Ask[healthsResponse](ctx, s.cfg.Peers, node, kindHealths, r)
		if err != nil {
			return pages, err
		}
		if n := len(a.Healths); a.Last == "" && n > 0 {
			a.Last = a.Healths[n-1].Integration
		}
		if pages = append(pages, a); !a.More || a.Last <= r.After {
			return pages, nil
		}
		r.After = a.Last
	}
}

// serveHealths returns one page of this node's reports to another node.
func (s *System) serveHealths(ctx context.Context, r healthsRequest) (healthsResponse, error) {
	live, held := s.reportsHere(ctx, r)
	ids := slices.AppendSeq(slices.Collect(maps.Keys(live)), maps.Keys(held))
	ids = slices.DeleteFunc(ids, func(id string) bool { return id <= r.After })
	slices.Sort(ids)
	ids = slices.Compact(ids)
	a := healthsResponse{More: len(ids) > healthsPage, Held: map[string]journal.HeldCount{}}
	for _, id := range ids[:min(len(ids), healthsPage)] {
		if h, ok := live[id]; ok {
			a.Healths = append(a.Healths, h)
		}
		if count, ok := held[id]; ok {
			a.Held[id] = count
		}
		a.Last = id
	}
	return a, nil
}

// reportsHere returns the requested reports and counts of this node's shards.
func (s *System) reportsHere(ctx context.Context, r healthsRequest) (live map[string]event.Health, held map[string]journal.HeldCount) {
	live, held = s.surveyHere(ctx, r.IDs), map[string]journal.HeldCount{}
	if r.Held {
		held = s.heldHere(r.IDs)
	}
	if r.Notable {
		works := map[string]bool{} // by vendor
		maps.DeleteFunc(live, func(_ string, h event.Health) (repeats bool) {
			if h.State == event.Healthy && h.Late == 0 {
				repeats, works[h.Vendor] = works[h.Vendor], true
			}
			return repeats
		})
	}
	return live, held
}

// surveyHere returns the health of this node's integration actors: those with the given IDs, or all if ids is nil. An
// actor that does not reply within a second is reported as Unknown.
func (s *System) surveyHere(ctx context.Context, ids []string) map[string]event.Health {
	byShard := map[int][]string{}
	for _, id := range ids {
		shard := s.cfg.Journal.ShardOf(id)
		byShard[shard] = append(byShard[shard], id)
	}
	collector := &collector{missing: 1, found: map[string]event.Health{}, full: make(chan struct{})}
	for i := range s.shards {
		if pid := s.shards[i].Load(); pid != nil && (ids == nil || byShard[i] != nil) {
			collector.expect("")
			s.root.Send(pid, survey{collector, byShard[i]})
		}
	}
	collector.done()
	found := collector.wait(ctx, time.Second)
	for id, h := range found {
		if h.Vendor == "" {
			if entry, ok := s.cfg.Registry.Lookup(id); ok {
				h.Vendor = entry.Integration.Vendor
				found[id] = h
			}
		}
	}
	return found
}

// collector gathers health reports from actors. The number of reports is not known in advance, because each shard
// adds its own children.
type collector struct {
	mu      sync.Mutex
	missing int
	found   map[string]event.Health // an integration that was asked is Unknown until it replies
	full    chan struct{}
}

// expect registers one more expected reply, from an integration's actor or, if integration is empty, from a shard.
func (c *collector) expect(integration string) {
	c.mu.Lock()
	if c.missing++; integration != "" {
		c.found[integration] = event.Health{Integration: integration, State: event.Unknown, Reason: "not known yet: the integration's actor is not responding", SuccessRate: 1}
	}
	c.mu.Unlock()
}

func (c *collector) add(h event.Health) {
	c.mu.Lock()
	c.found[h.Integration] = h
	c.mu.Unlock()
	c.done()
}

func (c *collector) done() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.missing--; c.missing == 0 {
		close(c.full)
	}
}

// wait returns the reports when all actors have replied, limit has passed or ctx is done.
func (c *collector) wait(ctx context.Context, limit time.Duration) map[string]event.Health {
	select {
	case <-c.full:
	case <-time.After(limit):
	case <-ctx.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.found)
}
