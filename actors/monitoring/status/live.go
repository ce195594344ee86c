package status

import (
	"context"
	"encoding/json"
	"time"

	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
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
	ask := func(node string) (live.Report, error) { return s.liveOf(ctx, node, q) }
	remote.AskEach(s.OtherNodes(), ask, func(node string, r live.Report, err error) {
		if err == nil {
			err = sum.Add(r)
		}
		if err != nil {
			silent = append(silent, node)
			s.Log.Warn().Err(err).Str("peer", node).Msg("a node did not report its live statistics; the totals omit them")
		}
	})
	return sum, silent
}

// liveOf fetches another node's statistics.
func (s *Service) liveOf(ctx context.Context, node string, q live.Query) (all live.Report, err error) {
	for more := true; more; {
		r, err := remote.Ask[live.Report](ctx, s.Peers, node, KindLive, q)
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
func (s *Service) ServeLive(_ context.Context, q live.Query) (json.RawMessage, error) {
	if err := q.Validate(); err != nil {
		return nil, err
	}
	for q.MaxRows = livePage; ; q.MaxRows = max(q.MaxRows/16, 1) {
		if body, err := json.Marshal(s.Book.Report(q)); err != nil || len(body) <= peers.MaxBody || q.MaxRows == 1 {
			return body, err
		}
	}
}
