package admin

import (
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// twinsShown limits the twins that the dialog for deleting a wedding lists.
const twinsShown = 3

// routeEntries adds the actions that add, merge, postpone and delete a whole wedding.
func (a *Admin) routeEntries(s *site) {
	s.part(weddingsPath+"/new", func(v *visit) (templ.Component, error) {
		setup, err := v.Setup(v.Context())
		return newWeddingDialog("w1"+strings.ToLower(newForm()[:10]), setup.TimeZone), err // the ID in a channel's name needs a digit
	})
	s.act(weddingsPath+"/new/{id}", forPlanners(a.addWedding))
	s.part(weddingPath+"{id}/choose/{purpose}", about(pathWedding, a.chooseWedding))
	s.act(weddingPath+"{id}/merge", func(v *visit) (templ.Component, error) {
		return goTo(weddingURL(v.PathValue("id"))), v.MergeWedding(v.Context(), v.PathValue("id"), v.PostFormValue("other"))
	})
	s.part(weddingPath+"{id}/postpone", about(pathWedding, func(_ *visit, x *weddingView) (templ.Component, error) { return postponeDialog(x), nil }))
	s.part(weddingPath+"{id}/delete", about(pathWedding, func(v *visit, x *weddingView) (templ.Component, error) {
		twins, err := v.Twins(v.Context(), x.ID)
		return deleteDialog(v, x, twins[:min(len(twins), twinsShown)]), err
	}))
	s.act(weddingPath+"{id}/delete", func(v *visit) (templ.Component, error) {
		return goTo(weddingsPath), plainProblem(v.DeleteWedding(v.Context(), v.PathValue("id")))
	})
}

func (*Admin) addWedding(v *visit) (templ.Component, error) {
	changes, err := v.readChanges(&weddingView{View: &wedding.View{}}, v.PostForm)
	if err != nil {
		return nil, err
	}
	if day := v.PostFormValue(wedding.FactStart); day != "" {
		same, _, _ := v.FindWeddings(v.Context(), api.WeddingsSought{Name: v.PostFormValue(wedding.FactCouple), From: day, To: day}) // the API checks the date below
		if len(same) > 0 && same[0].ID != v.PathValue("id") {
			return nil, wrongField(problem.FieldInvalid, wedding.FactCouple, same[0].Couple+" already have a wedding on that day; open it from the list, or add their surnames")
		}
	}
	w, err := v.PatchWedding(v.Context(), v.PathValue("id"), api.WeddingPatch{Changes: changes, Together: true})
	return goTo(weddingURL(w.ID)), err
}

// chooseWedding returns the dialog that finds another wedding, or only its list while the planner types.
func (*Admin) chooseWedding(v *visit, x *weddingView) (templ.Component, error) {
	merge, sought := v.PathValue("purpose") == "merge", api.WeddingsSought{Name: v.trimmed("q"), Limit: 8}
	if day := x.inputs().Get(wedding.FactStart); sought.Name == "" && merge {
		sought.From, sought.To = day, day
		if twins, _ := v.Twins(v.Context(), x.ID); len(twins) > 0 && !strings.HasPrefix(twins[0].Start, day) { // after an error, the planner searches
			sought = api.WeddingsSought{Name: twins[0].Couple, Limit: sought.Limit}
		}
	} else if sought.Name == "" {
		sought.From = v.date(-30)
	}
	found, _, err := v.FindWeddings(v.Context(), sought)
	if found = slices.DeleteFunc(found, func(w api.Wedding) bool { return w.ID == x.ID }); v.URL.Query().Has("q") {
		return weddingChoices(found), err
	}
	return chooseDialog(x, merge, found), err
}
