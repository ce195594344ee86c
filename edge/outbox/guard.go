package outbox

import (
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// Why a removal waits; see [mirror.OutboxRemoval].
const (
	reasonUnreported = "unreported"
	reasonMany       = "many"
	reasonBooked     = "booked"
)

// guard decides which removals of one change wait for approval. It implements [mirror.Guard].
type guard struct {
	session *session
	rows    []row           // by index in the writes
	kept    map[string]wait // the result, by the ID of the row
}

func (g *guard) Waiting(write int) []mirror.OutboxRemoval { return g.rows[write].wait.removals }

func (g *guard) Keep(write int, removal mirror.OutboxRemoval) {
	id := g.rows[write].ID
	w := g.kept[id]
	w.removals = append(w.removals, removal)
	g.kept[id] = w
}

func (g *guard) Block(write int) {
	id := g.rows[write].ID
	w := g.kept[id]
	w.blocked = true
	g.kept[id] = w
}

// Review keeps a removal waiting until it is approved. If it were judged again, the last rows of a slow reload would no longer be many.
func (g *guard) Review(ctx context.Context, reported, unreported []mirror.OutboxRemoval, over bool) (waiting []mirror.OutboxRemoval, _ error) {
	if g.session.cfg.AutoApprove {
		return nil, nil
	}
	all := slices.Concat(reported, unreported)
	upcoming := !over
	if supplier, ok := strings.CutPrefix(g.rows[0].Subject, contactPrefix); ok {
		booked, leaving, err := g.session.bookingsOf(ctx, supplier)
		if err != nil {
			return nil, err
		}
		if leaving && all[0].Field == "" { // the supplier's last message needs the contact
			return withReason(reasonBooked, all...), nil
		}
		upcoming = booked
	}
	var fresh []mirror.OutboxRemoval
	for i, r := range all {
		isReported := i < len(reported)
		reason, approved := g.earlierDecision(r)
		reportedSince := isReported && reason == reasonUnreported
		switch {
		case approved:
		case reason != "" && !reportedSince:
			waiting = append(waiting, withReason(reason, r)...)
		case !upcoming:
		case !isReported:
			waiting = append(waiting, withReason(reasonUnreported, r)...)
		default:
			fresh = append(fresh, r)
		}
	}
	if len(fresh) == 0 {
		return waiting, nil
	}
	admitted, err := g.session.admit(ctx, g.rows, fresh)
	if err != nil || admitted {
		return waiting, err
	}
	return append(waiting, withReason(reasonMany, fresh...)...), nil
}

// earlierDecision returns why a removal has waited so far, or "".
func (g *guard) earlierDecision(removal mirror.OutboxRemoval) (reason string, approved bool) {
	for _, r := range g.rows {
		if at := slices.IndexFunc(r.wait.removals, removal.Same); at >= 0 {
			reason = r.wait.removals[at].Reason
			approved = approved || r.Approved
		}
	}
	return reason, approved
}

func withReason(reason string, removals ...mirror.OutboxRemoval) (all []mirror.OutboxRemoval) {
	for _, r := range removals {
		r.Reason = reason
		all = append(all, r)
	}
	return all
}

// bookingsOf reports whether a supplier works on an upcoming wedding, and whether the end of such a booking waits.
func (s *session) bookingsOf(ctx context.Context, supplier string) (booked, leaving bool, _ error) {
	owner := ownerOf(supplier)
	employs := func(e *wedding.Entry) bool { return slices.Contains(e.Owners, owner) && !isPast(e, s.cfg.Now()) }
	found, err := s.cfg.Weddings.Find(ctx, wedding.Query{Match: employs, Limit: 1})
	if err != nil || len(found) == 0 {
		return false, false, err
	}
	keys, err := s.table.weddingsLosing(ctx, supplier)
	leaving = slices.ContainsFunc(keys, func(key string) bool {
		e := s.entryOf(key)
		return e != nil && employs(e)
	})
	return true, leaving, err
}
