package api

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type settleInput struct {
	ID    string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Fact  string `path:"fact" maxLength:"256" doc:"The fact that the conflict is about, such as status or item:set-up."`
	Value string `query:"value" maxLength:"1000" doc:"If set, the response is 412 unless the conflict's otherValue is still this one."`
}

func (a *API) routeConflicts(r router) {
	const outcome = " Everyone is notified as of any other change."
	handle(r, "undo-conflict", "POST /api/weddings/{id}/conflicts/{fact}/undo", a.settleConflict(facts.Overwritten), needs(access.WeddingsWrite),
		"Undo the change that caused a conflict",
		details("Restores the value that was overwritten, for example by a supplier who cancelled or moved the wedding."+outcome+plannersOnlyDoc))
	handle(r, "accept-proposal", "POST /api/weddings/{id}/conflicts/{fact}/accept", a.settleConflict(facts.Disputed), needs(access.WeddingsWrite),
		"Accept a proposed value",
		details("Sets the value of a disputed conflict, and any others that were proposed together with it."+outcome+plannersOnlyDoc))
}

// settleConflict returns the handler that settles a conflict of one kind in favor of its other value.
func (a *API) settleConflict(kind string) func(context.Context, *settleInput) (*changed[PatchedWedding], error) {
	verb := map[string]string{facts.Overwritten: "undo", facts.Disputed: "accept"}[kind]
	return func(ctx context.Context, in *settleInput) (_ *changed[PatchedWedding], err error) {
		defer func() { a.audit(ctx, nil, "wedding.conflict."+verb, in.ID, fmt.Sprintf("%.128s", in.Fact), err) }()
		if _, err := a.managedWedding(ctx, in.ID, "only the planner settles conflicts"); err != nil {
			return nil, err
		}
		return a.editWedding(ctx, &patchWeddingInput{ID: in.ID, IfMatch: preconditionOf(ctx).header}, func(w *wedding.Wedding, e *weddings.Edit) error {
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

// UndoConflict restores the value that a change has overwritten (undo-conflict). value may be empty.
func (l Local) UndoConflict(ctx context.Context, id, fact, value string) error {
	return errOf(call(ctx, l, "undo-conflict", l.api.settleConflict(facts.Overwritten), &settleInput{id, fact, value}))
}

// AcceptProposal sets the value that was proposed for a fact (accept-proposal). value may be empty.
func (l Local) AcceptProposal(ctx context.Context, id, fact, value string) error {
	return errOf(call(ctx, l, "accept-proposal", l.api.settleConflict(facts.Disputed), &settleInput{id, fact, value}))
}
