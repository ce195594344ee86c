package analytics

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// listedResult is a row of a list of deliveries.
type listedResult struct {
	DeliveryRow
	excluded event.Exclusion
	cursor   model.Cursor
	last     outcome // of its delivery; see addOutcomes
}

func (l *listedResult) id() resultID { return resultID{l.ID, small(l.Replay)} }

// countsAs returns the figure of a report that the row stands for, or "" if another row has its delivery's last outcome.
func (l *listedResult) countsAs() string {
	if l.last.first == nil || l.last.decidedBy != l.id() {
		return ""
	}
	if state := l.last.countsAs(); state != string(fixed) {
		return state
	}
	return string(event.Delivered)
}

// countedIn reports whether the row counts toward the objectives in the page's period.
func (l *listedResult) countedIn(p model.Page) bool {
	if l.countsAs() == "" || l.last.excluded != "" {
		return false
	}
	due := l.last.first.due
	return !due.Before(p.Since) && (p.Until.IsZero() || due.Before(p.Until))
}

// addOutcomes sets the last outcome of each row's delivery. It uses result_index, because the view delivery_outcomes would
// read the whole history for each page.
func (s *Store) addOutcomes(ctx context.Context, listed []listedResult) error {
	var found []*resultRow
	histories := map[string]map[uint16]*resultRow{}
	for i := range listed {
		l := &listed[i]
		found = append(found, &resultRow{id: l.id(), outcome: l.Outcome, reason: l.Reason, excluded: l.excluded, due: l.AcceptedAt})
		histories[l.ID] = map[uint16]*resultRow{}
	}
	asked := map[resultID]bool{}
	for len(found) > 0 {
		for _, row := range found {
			histories[row.id.delivery][row.id.replay] = row
			asked[row.id] = true
		}
		var wanted []resultID
		for _, row := range found {
			for replay := range int(row.id.replay) + 1 + replaysAhead {
				if id := (resultID{row.id.delivery, small(replay)}); !asked[id] {
					asked[id] = true
					wanted = append(wanted, id)
				}
			}
		}
		var err error
		if found, err = s.storedResults(ctx, nil, wanted, batch{from: math.MaxUint64}); err != nil {
			return wrap("find the last outcomes of deliveries", err)
		}
	}
	for i := range listed {
		listed[i].last = outcomeOf(slices.Collect(maps.Values(histories[listed[i].ID]))...)
	}
	return nil
}

// replaysAhead is how many further replays addOutcomes looks up at a time. A replay that has not finished leaves a gap.
const replaysAhead = 3
