package weddings

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// SettleInput names the conflict to settle in favor of its other value.
type SettleInput struct {
	ID    string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Fact  string `path:"fact" maxLength:"256" doc:"The fact that the conflict is about, such as status or item:set-up."`
	Value string `query:"value" maxLength:"1000" doc:"If set, the response is 412 unless the conflict's otherValue is still this one."`
}

// settleConflict returns the handler that settles a conflict of one kind in favor of its other value.
func (svc *Service) settleConflict(kind string) func(context.Context, *SettleInput) (*PatchedWedding, error) {
	verb := map[string]string{facts.Overwritten: "undo", facts.Disputed: "accept"}[kind]
	return func(ctx context.Context, in *SettleInput) (_ *PatchedWedding, err error) {
		defer svc.cfg.Audit.Finish(ctx, "wedding.conflict."+verb, in.ID, fmt.Sprintf("%.128s", in.Fact), &err)
		if _, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, "only the planner settles conflicts"); err != nil {
			return nil, err
		}
		return svc.Edit(ctx, &PatchInput{ID: in.ID, IfMatch: op.PreconditionOf(ctx).Header}, func(w *wedding.Wedding, e *weddings.Edit) error {
			all := w.Conflicts().All()
			at := slices.IndexFunc(all, func(c facts.Conflict) bool { return c.Fact == in.Fact && c.Kind == kind })
			switch {
			case at < 0 && slices.ContainsFunc(all, func(c facts.Conflict) bool { return c.Fact == in.Fact && c.Kind == facts.Contradicts }):
				return problem.New(problem.ConflictUnknown, "there is nothing to %s about %q, because the schedule has two times for one item; change the item or the wedding's start, or dismiss the conflict", verb, in.Fact)
			case at < 0:
				return problem.New(problem.ConflictUnknown, "there is nothing to %s about %.60q; the wedding lists its conflicts, and this call needs one of the kind %s", verb, in.Fact, kind)
			case in.Value != "" && !facts.Same(in.Fact, in.Value, all[at].OtherValue):
				return problem.New(problem.PreconditionFailed, "the other value is now %.80q, not %.80q; look at the conflict again", all[at].OtherValue, in.Value)
			}
			e.Changes, e.Approved = w.Conflicts().OtherValues(all[at]), true
			return nil
		})
	}
}

// ConflictInput names a conflict.
type ConflictInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Fact string `path:"fact" maxLength:"256" doc:"The fact that the conflict is about, such as guestCount or item:set-up."`
}

func (svc *Service) dismissConflict(ctx context.Context, in *ConflictInput) (err error) {
	defer svc.cfg.Audit.Finish(ctx, "wedding.conflict.dismiss", in.ID, in.Fact, &err)
	if _, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, "conflicts are for the planner to decide"); err != nil {
		return err
	}
	if err = svc.cfg.Weddings.DismissConflict(ctx, in.ID, in.Fact); errors.Is(err, facts.ErrNotFound) {
		err = problem.New(problem.ConflictUnknown, "wedding %q has no conflict about %q", in.ID, in.Fact)
	}
	return err
}
