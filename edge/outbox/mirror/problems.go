package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// showProblems gives the wedding one problem with all reasons, or takes it away. One that the planner has dismissed returns only if it changes.
func (r *reconciliation) showProblems(ctx context.Context, reasons []string) error {
	detail := describe(reasons)
	r.next.Problem = ""
	if detail != "" && r.present[weddingRow] {
		r.next.Problem = r.sum(detail)
	}
	waitEnds := detail == "" && len(r.given.allWaiting()) > 0 // the baseline lacks the problem of a function's removal
	if r.next.Problem == r.base.Problem && !r.base.Open && !waitEnds {
		return nil
	}
	return r.setProblem(ctx, detail)
}

// describe joins the reasons of a problem. Those about the wedding's own row come first, so that no limit cuts off a cancellation.
func describe(reasons []string) string {
	var own, others []string
	for _, reason := range slices.Sorted(slices.Values(reasons)) {
		if strings.HasPrefix(reason, kindWedding+":") || reason == blockedReason {
			own = append(own, reason)
		} else {
			others = append(others, reason)
		}
	}
	return fmt.Sprintf("%.2000s", strings.Join(slices.Concat(own, others), "\n"))
}

func (s *subject) setProblem(ctx context.Context, detail string) error {
	if !s.present[weddingRow] {
		return nil
	}
	if err := s.env.Weddings.SetOutboxProblem(ctx, s.id, detail); !errors.Is(err, facts.ErrNotFound) {
		return err
	}
	return nil
}
