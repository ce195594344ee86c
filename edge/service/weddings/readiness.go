package weddings

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

// Readiness checks some weddings, whatever their dates. Unlike get-preflight, whose requirements it has, it does not ask
// the nodes for the health of integrations. Problems is nil for a wedding that needs no more attention because
// it is over or because everybody knows that it is cancelled.
func (svc *Service) Readiness(ctx context.Context, weddings []FoundWedding) (all []*readiness.Readiness, err error) {
	all = make([]*readiness.Readiness, len(weddings))
	err = op.Plan(ctx, svc.cfg.Audit, func(ctx context.Context) error {
		dir := svc.cfg.Weddings.Directory()
		g, ctx := job.WithContext(ctx)
		g.SetLimit(visible.RowReaders)
		for i := range weddings {
			g.Go(func() (err error) {
				all[i], err = svc.readinessOf(ctx, dir, &weddings[i])
				return err
			})
		}
		return g.Wait()
	})
	return slices.DeleteFunc(all, func(r *readiness.Readiness) bool { return r == nil }), err
}

// readinessOf returns nil if the wedding is missing or hidden.
func (svc *Service) readinessOf(ctx context.Context, dir wedding.Directory, found *FoundWedding) (*readiness.Readiness, error) {
	w, _, err := visible.ReadWedding(ctx, svc.cfg.Weddings, found.ID)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	r := cmp.Or(w.Checker().Readiness(w.Bind(dir), func(string) string { return "" }),
		&readiness.Readiness{ID: found.ID, Couple: found.Couple, Start: found.Start, Place: found.Place, Status: found.Status})
	if w.Snapshot().Over(svc.cfg.Now()) {
		r = &readiness.Readiness{ID: r.ID, Couple: r.Couple, Start: r.Start, Place: r.Place, Status: r.Status, People: r.People, Confirmed: r.Confirmed}
	}
	return r, nil
}
