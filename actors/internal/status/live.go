package status

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster/peers"
)

// KindLive is the kind of the request for another node's statistics.
const KindLive = "actors.live"

// livePage is the maximum number of rows in one response to another node.
const livePage = 1024

// Live returns the sum of all nodes' statistics, and the names of the nodes that did not respond.
func (s *Service) Live(ctx context.Context, q live.Query) (sum live.Report, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	sum = s.Book.Report(q)
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, node := range s.OtherNodes() {
		all.Go(func() {
			r, err := s.liveOf(ctx, node, q)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				err = sum.Add(r)
			}
			if err != nil {
				silent = append(silent, node)
				s.Log.Warn().Err(err).Str("peer", node).Msg("a node did not report its live statistics; the totals omit them")
			}
		})
	}
	all.Wait()
	return sum, silent
}

// liveOf fetches another node's statistics.
func (s *Service) liveOf(ctx context.Context, node string, q live.Query) (all live.Report, err error) {
	for more := true; more; {
		var r live.Report
		body, err := json.Marshal(q)
		if err == nil {
			body, err = s.Peers.Ask(ctx, node, KindLive, body)
		}
		if err == nil {
			err = json.Unmarshal(body, &r)
		}
		if err != nil {
			return all, err
		}
		all.Since, all.Rows = r.Since, append(all.Rows, r.Rows...)
		if more = r.More && len(r.Rows) > 0; more {
			q.After = r.Rows[len(r.Rows)-1].Key
		}
	}
	return all, nil
}

// ServeLive serves another node's query, with as many rows as fit in one response.
func (s *Service) ServeLive(_ context.Context, _ string, question []byte) ([]byte, error) {
	var q live.Query
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, err
	}
	if err := q.Validate(); err != nil {
		return nil, err
	}
	for q.MaxRows = livePage; ; q.MaxRows = max(q.MaxRows/16, 1) {
		if body, err := json.Marshal(s.Book.Report(q)); err != nil || len(body) <= peers.MaxBody || q.MaxRows == 1 {
			return body, err
		}
	}
}
