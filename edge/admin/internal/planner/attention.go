package planner

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// The home page lists what would otherwise wait unseen, whatever its date. Each list has a range of its own for the rest.
const (
	attentionRange = "attention"
	undatedRange   = "undated"
	draftsRange    = "drafts"
	upcomingRange  = "all"

	waitingShown   = 10  // weddings in each list on the home page
	attentionShown = 200 // in attentionRange
)

// shortList is the first weddings of a range.
type shortList struct {
	weddings []weddings.FoundWedding
	more     bool
}

// findWaiting completes the lists of the home page. A checked wedding of the week needs the planner with all of its findings.
func (x *weddingList) findWaiting(v *site.Visit, week []*readiness.Readiness) (err error) {
	for i, r := range x.attention.Items {
		if at := slices.IndexFunc(week, func(other *readiness.Readiness) bool { return other.ID == r.ID && other.MovedFrom == "" }); at >= 0 {
			x.attention.Items[i] = week[at]
		}
	}
	if x.undated, err = shortListOf(v, weddings.Filter{Undated: true}); err != nil {
		return err
	}
	x.undated.weddings = slices.DeleteFunc(x.undated.weddings, func(w weddings.FoundWedding) bool { return w.Status == facts.Cancelled })
	x.drafts, err = shortListOf(v, weddings.Filter{Drafted: true})
	return err
}

func shortListOf(v *site.Visit, sought weddings.Filter) (shortList, error) {
	sought.Limit = waitingShown
	found, next, err := op.Paged(v.Weddings.Find(v.Context(), sought))
	return shortList{found, next != ""}, err
}

// listsConcerns reports whether a wedding's card in the list of days has its concerns. Long ranges leave them out.
func (x *weddingList) listsConcerns(r *readiness.Readiness) bool {
	above := slices.ContainsFunc(x.attention.Items, func(other *readiness.Readiness) bool { return other.ID == r.ID })
	return !above && (x.week() || x.search != "")
}

func rangeURL(id string) string { return site.URL(site.WeddingsPath, map[string]string{"range": id}) }
