package planner

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/runsheets"
)

// routeDraft adds the editor. Its script, in static/editor, exchanges JSON with the routes under draft.
func (h *Handler) routeDraft(s *site.Router) {
	const draft = site.WeddingPath + "{id}/draft"
	s.Page(site.Page{Path: site.WeddingPath + "{id}/edit", Under: site.WeddingsPath, Scope: access.WeddingsWrite, Planners: true, Show: site.About(pathWedding, h.editWedding)})
	s.Endpoint("GET "+draft, asJSON(site.About(pathWedding, currentDraft)))
	s.Endpoint("POST "+draft, asJSON(site.About(pathWedding, saveDraft)))
	s.Endpoint("POST "+draft+"/items", asJSON(site.About(pathWedding, addItems)))
	s.Act(draft+"/discard", site.ForPlanners(func(v *site.Visit) (templ.Component, error) {
		return site.GoTo(site.WeddingURL(v.PathValue("id"))), plainProblem(v.RunSheets.DeleteDraft(v.Context(), op.Wedding{ID: v.PathValue("id")}))
	}))
}

func asJSON(do func(*site.Visit) (*draftState, error)) func(http.ResponseWriter, *site.Visit) {
	return func(w http.ResponseWriter, v *site.Visit) {
		state, err := do(v)
		if err != nil {
			problem.Write(w, v.Request, problem.Of(err))
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(state) // the script repeats a request whose response is lost
	}
}

// draftState is a draft as the script shows it.
type draftState struct {
	*editing.DraftView
	Inputs    map[string]string `json:"inputs"`
	Conflicts []draftConflict   `json:"conflicts,omitempty"`
	Suppliers []draftSupplier   `json:"suppliers,omitempty"`
	Timeline  string            `json:"timeline"` // HTML

	Stale   bool              `json:"stale,omitempty"` // nothing was saved, because the request had an earlier revision
	Wrong   map[string]string `json:"wrong,omitempty"` // by input; only the items were saved
	Added   int               `json:"added,omitempty"`
	Updated int               `json:"updated,omitempty"`
	Notes   []string          `json:"notes,omitempty"`

	Emptied []string `json:"emptied,omitempty"` // the inputs that a new venue has just cleared
}

type draftSupplier struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Role string `json:"role"`
}

// draftConflict is a conflict in words, with the wedding's inputs or its item.
type draftConflict struct {
	editing.DraftConflict
	Text   string            `json:"text"`
	Inputs map[string]string `json:"inputs,omitempty"`
}

func (*Handler) editWedding(v *site.Visit, x *weddingView) (site.Screen, error) {
	state, err := currentDraft(v, x)
	if err != nil {
		return site.Screen{}, err
	}
	return site.Screen{Title: "Edit " + coupleTitle(v, x.Couple, x.ID), Body: editBody(v, x, state)}, nil
}

func currentDraft(v *site.Visit, x *weddingView) (*draftState, error) {
	d, err := v.RunSheets.Draft(v.Context(), op.Wedding{ID: x.ID})
	if err != nil {
		return nil, plainProblem(err)
	}
	return draftStateOf(v, x, &d)
}

func draftStateOf(v *site.Visit, x *weddingView, d *editing.DraftView) (*draftState, error) {
	state := &draftState{DraftView: d, Inputs: map[string]string{}}
	for name, values := range x.inputsWith(d.Facts) {
		if name != clockInput && name != facts.Status { // the ceremony's row and the wedding's menu have them
			state.Inputs[name] = values[0]
		}
	}
	for _, r := range x.suppliers() {
		state.Suppliers = append(state.Suppliers, draftSupplier{r.ID, site.PersonName(r.Name, r.ID, r.Kind), r.Role})
	}
	slices.SortFunc(state.Suppliers, func(a, b draftSupplier) int { return strings.Compare(facts.Fold(a.Name), facts.Fold(b.Name)) })
	for _, c := range d.Conflicts {
		state.Conflicts = append(state.Conflicts, x.draftConflict(c, d))
	}
	var html strings.Builder
	err := laneChart(x.lanes(d.Items)).Render(v.Context(), &html)
	state.Timeline = html.String()
	return state, err
}

func (x *weddingView) draftConflict(c editing.DraftConflict, d *editing.DraftView) draftConflict {
	const since = " in the wedding since the draft changed it."
	id, isItem := strings.CutPrefix(c.Fact, facts.ItemPrefix)
	switch {
	case isItem && c.Item != nil:
		now := site.JoinWords(" · ", c.Item.Time, lengthWords(c.Item.Duration), x.whoOf(&c.Item.Item), c.Item.Place, c.Item.Note)
		return draftConflict{DraftConflict: c, Text: "“" + c.Item.Title + "” has changed" + since + " It is now " + now + "."}
	case isItem:
		at := slices.IndexFunc(d.Items, func(item runsheet.DraftItem) bool { return item.ID == id })
		return draftConflict{DraftConflict: c, Text: "“" + d.Items[at].Title + "” has been removed" + since}
	}
	current, label := x.inputs(), "“"+factLabel(c.Fact)+"”"
	inputs := map[string]string{c.Fact: current.Get(c.Fact)}
	if c.Fact == facts.Start {
		label, inputs[clockInput] = "The date or the ceremony’s time", current.Get(clockInput)
	}
	words := func(value string) string { return cmp.Or(x.value(c.Fact, value, ""), "empty") }
	values := " It is now " + words(c.Value) + ", and the draft has " + words(input.PlainValue(d.Facts[c.Fact])) + "."
	return draftConflict{DraftConflict: c, Inputs: inputs, Text: label + " has changed" + since + values}
}

// saveDraft saves what the script sends. If a detail is wrong, it keeps the draft's details, so that the items are saved all the same.
func saveDraft(v *site.Visit, x *weddingView) (*draftState, error) {
	var sent struct {
		editing.DraftEdit
		Inputs map[string]string `json:"inputs"`
	}
	if err := json.NewDecoder(v.Body).Decode(&sent); err != nil {
		return nil, site.FormProblem(err)
	}
	old, err := v.RunSheets.Draft(v.Context(), op.Wedding{ID: x.ID})
	if err != nil {
		return nil, plainProblem(err)
	}
	form := url.Values{}
	for name, text := range sent.Inputs {
		form.Set(name, text)
	}
	if at := slices.IndexFunc(sent.Items, func(item runsheet.DraftItem) bool { return item.ID == facts.Ceremony }); at >= 0 {
		form.Set(clockInput, sent.Items[at].Time)
		sent.Items[at].Time = ""
	}
	emptied := x.followVenue(form, x.inputsWith(old.Facts))
	var d editing.DraftView
	if sent.Facts, err = readChanges(v, x, form); err == nil {
		d, err = v.RunSheets.PutDraft(v.Context(), op.ForWedding(x.ID, sent.DraftEdit))
	}
	wrong := wrongInputs(err, form)
	if wrong != nil {
		sent.Facts = old.Facts
		d, err = v.RunSheets.PutDraft(v.Context(), op.ForWedding(x.ID, sent.DraftEdit))
	}
	if err != nil && problem.Of(err).Code == problem.PreconditionFailed {
		return staleDraft(v)
	}
	if err != nil {
		return nil, plainProblem(err)
	}
	state, err := draftStateOf(v, x, &d)
	state.Wrong = wrong
	if wrong == nil {
		state.Emptied = emptied
	}
	return state, err
}

// wrongInputs returns the reasons in an error by input, or nil if it is not about the form's inputs.
func wrongInputs(err error, form url.Values) (wrong map[string]string) {
	if err == nil {
		return nil
	}
	for _, f := range problem.Of(err).Errors {
		if !form.Has(f.Field) {
			return nil
		}
		if wrong == nil {
			wrong = map[string]string{}
		}
		wrong[f.Field] = site.Sentence(f.Reason) + "."
	}
	return wrong
}

func staleDraft(v *site.Visit) (*draftState, error) {
	state, err := site.About(pathWedding, currentDraft)(v)
	if err == nil {
		state.Stale = true
	}
	return state, err
}

func addItems(v *site.Visit, x *weddingView) (*draftState, error) {
	var source runsheets.ItemSource
	if err := json.NewDecoder(v.Body).Decode(&source); err != nil {
		return nil, site.FormProblem(err)
	}
	source.Mark, source.OwnID = true, true
	filled, err := v.RunSheets.AddDraftItems(v.Context(), op.ForWedding(x.ID, source))
	if err != nil {
		return nil, plainProblem(err)
	}
	state, err := draftStateOf(v, x, &filled.DraftView)
	state.Added, state.Updated = filled.Added, filled.Updated
	state.Notes = filled.Notes
	return state, err
}
