package admin

import (
	"slices"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding"
)

const reviewAllPath = weddingsPath + "/review"

// routeReview adds the actions that mark weddings as reviewed after a restore.
func (a *Admin) routeReview(s *site) {
	s.act(weddingPath+"{id}/review", func(v *visit) (templ.Component, error) {
		_, err := v.ReviewWedding(v.Context(), v.PathValue("id"))
		return done("Marked as reviewed. Reminders are no longer paused."), plainProblem(err)
	})
	s.part(reviewAllPath, func(v *visit) (templ.Component, error) {
		all, err := v.Unreviewed(v.Context())
		return reviewAllDialog(all.Count), err
	})
	s.act(reviewAllPath, func(v *visit) (templ.Component, error) {
		r, err := v.ReviewWeddings(v.Context())
		return asNotice{done(countOf(r.Weddings, "wedding", "weddings") + " marked as reviewed. Reminders are no longer paused.")}, err
	})
}

func awaitsReview(r *wedding.Readiness) bool {
	return slices.ContainsFunc(r.Problems, func(f wedding.Finding) bool { return f.Kind == wedding.FindingUnreviewed })
}
