package recording

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
)

// Nodes provides the in-memory counts of all nodes.
type Nodes interface {
	// Live returns the nodes' counts for the last hour, and the names of the nodes that did not respond.
	Live(ctx context.Context, q live.Query) (sum live.Report, silent []string)
	// Late counts the pending deliveries that are already late, by the keys of a dimension.
	Late(ctx context.Context, by model.Dimension) map[string]uint64
}

// Burning provides burn rates for alerts. It uses ClickHouse, and falls back to the nodes' counts for the last hour
// if ClickHouse is unavailable or lagging. Sudden failures are always detected from the nodes' counts.
type Burning struct {
	records *Recording
	nodes   Nodes
	lag     lagTracker
	failing bool // the last ClickHouse query failed, and that has been logged
}

var _ alerts.Source = (*Burning)(nil)

// NewBurning returns a Burning that reads from records and falls back to nodes.
func NewBurning(records *Recording, nodes Nodes) *Burning {
	return &Burning{records: records, nodes: nodes}
}

// Burn implements alerts.Source.
func (b *Burning) Burn(ctx context.Context) (rows []model.BurnRow, since time.Time, err error) {
	now := b.records.cfg.Clock.Now().UTC()
	numbers, _ := b.nodes.Live(ctx, live.Query{By: model.ByVendor, Last: 60, Series: true})
	numbers.Late = b.nodes.Late(ctx, model.ByVendor)
	if books := b.records.Books(); books != nil && b.records.Trouble() == "" {
		rows, err := b.recorded(ctx, books, analytics.SLOQuery{By: model.ByVendor, Now: now, Late: numbers.Late})
		if err == nil {
			if b.failing {
				b.failing = false
				b.records.cfg.Logger.Info().Msg("reading burn rates from ClickHouse again")
			}
			return append(rows, numbers.Burn(now, live.SuddenPair())...), time.Time{}, nil
		}
		if ctx.Err() == nil && !b.failing {
			b.failing = true
			b.records.cfg.Logger.Warn().Err(err).Msg("cannot read burn rates from ClickHouse; using the last hour's in-memory counts until it recovers")
		}
	}
	return numbers.Burn(now, append(model.BurnPairs(), live.SuddenPair())...), numbers.Young(now), nil
}

// recorded queries ClickHouse, and fails if its data is stale. The recorder may be stalled on another node.
func (b *Burning) recorded(ctx context.Context, books *Books, q analytics.SLOQuery) ([]model.BurnRow, error) {
	_, last, err := books.of.cfg.Source.RecordBounds(ctx)
	if err != nil {
		return nil, err
	}
	reached, err := books.recorder.Reached(ctx)
	if err != nil {
		return nil, err
	}
	if late := b.lag.late(reached, last, q.Now); late > staleAfter {
		return nil, fmt.Errorf("%d records wait in the log; the oldest has waited for %v", last-reached, late.Round(time.Second))
	}
	return books.Burn(ctx, q)
}

// staleAfter is the longest recording lag at which alerts still use ClickHouse. The lag is normally at most 12 s.
const staleAfter = 30 * time.Second

// lagTracker measures the recording lag across successive checks.
type lagTracker struct {
	seq uint64 // the log's last record
	at  time.Time
}

// late returns a lower bound for how long the oldest unrecorded record has waited. It returns 0 if all records
// that existed at the last checkpoint are recorded, and then sets a new checkpoint.
func (h *lagTracker) late(reached, last uint64, now time.Time) time.Duration {
	if reached >= h.seq || h.at.IsZero() {
		*h = lagTracker{last, now}
		return 0
	}
	return now.Sub(h.at)
}
