package planner

import (
	"slices"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
)

const reviewAllPath = site.WeddingsPath + "/review"

// routeReview adds the actions that mark weddings as reviewed after a restore.
func (h *Handler) routeReview(s *site.Router) {
	s.Act(site.WeddingPath+"{id}/review", func(v *site.Visit) (templ.Component, error) {
		_, err := v.Weddings.Review(v.Context(), op.Wedding{ID: v.PathValue("id")})
		return site.Done("Marked as reviewed. Reminders and earlier messages are no longer paused."), plainProblem(err)
	})
	s.Part(reviewAllPath, func(v *site.Visit) (templ.Component, error) {
		all, err := v.Weddings.Unreviewed(v.Context(), op.PageInput{Limit: 1})
		return reviewAllDialog(all.Count), err
	})
	s.Act(reviewAllPath, func(v *site.Visit) (templ.Component, error) {
		r, err := v.Weddings.ReviewAll(v.Context(), op.None{})
		return site.AsNotice{Component: site.Done(site.CountOf(r.Weddings, "wedding", "weddings") + " marked as reviewed. Reminders and earlier messages are no longer paused.")}, err
	})
}

func awaitsReview(r *readiness.Readiness) bool {
	return slices.ContainsFunc(r.Problems, func(f readiness.Finding) bool { return f.Kind == readiness.FindingUnreviewed })
}
