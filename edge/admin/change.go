package admin

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// routeChanges adds the form of a wedding. Every change is first shown with its messages, and then saved.
func (a *Admin) routeChanges(s *site) {
	s.page(page{path: weddingPath + "{id}/edit", under: weddingsPath, scope: access.WeddingsWrite, planners: true, show: about(pathWedding, a.editWedding)})
	s.part(weddingPath+"{id}/items", about(pathWedding, a.newItems))
	s.act(weddingPath+"{id}/preview", about(pathWedding, a.previewChange))
	s.act(weddingPath+"{id}/save", about(pathWedding, a.saveChange))
}

func (*Admin) editWedding(v *visit, x *weddingView) (screen, error) {
	return screen{title: "Edit " + v.coupleTitle(x.Couple, x.ID), body: editBody(v, x, x.inputs())}, nil
}

// newItems returns an empty row for the form, or the rows of another wedding's run sheet that this one lacks.
func (*Admin) newItems(v *visit, x *weddingView) (templ.Component, error) {
	if v.query("other") == "" {
		return itemRows(x, []wedding.ScheduledItem{{ID: newItem + newForm()[:8]}}), nil
	}
	other, err := v.readWedding(v.query("other"))
	if err != nil {
		return nil, err
	}
	own := x.inputs()
	items := slices.DeleteFunc(other.RunSheet.Items, func(item wedding.ScheduledItem) bool { return own.Has(itemInput(item.ID, "title")) })
	if len(items) == 0 {
		return nil, problem.New(problem.FieldInvalid, "that wedding’s schedule has nothing that this one lacks; choose another")
	}
	for i, item := range items {
		items[i].Participants, items[i].Note = nil, "" // a note is about the other couple
		for _, r := range x.suppliers() {
			if slices.ContainsFunc(other.suppliers(), func(theirs wedding.Row) bool {
				sameRole := r.Role != "" && strings.EqualFold(theirs.Role, r.Role)
				return slices.Contains(item.Participants, theirs.ID) && (theirs.Person == r.Person || sameRole)
			}) {
				items[i].Participants = append(items[i].Participants, r.ID)
			}
		}
	}
	x.RunSheet.Items = append(x.RunSheet.Items, items...) // they can follow each other
	return itemRows(x, items), nil
}

// suppliers returns the rows of the participants.
func (x *weddingView) suppliers() []wedding.Row {
	return slices.DeleteFunc(slices.Clone(x.rows), func(r wedding.Row) bool { return r.Kind != wedding.KindParticipant })
}

// change is the view model of the dialog before saving.
type change struct {
	x         *weddingView
	changes   string   // as JSON
	meanwhile []string // what others have changed since the form was opened
	lines     []heldValue
	asked     []askedRow
	choosable bool // the planner can choose who is asked
	told      []toldRow
	unreached []string
	systems   int
	cautions  []string
}

// toldRow is a message, and the people who get it.
type toldRow struct {
	names []string
	routing.Message
}

func (*Admin) previewChange(v *visit, x *weddingView) (templ.Component, error) {
	if v.PostForm.Has("changes") { // the dialog is open, and the planner has chosen other people
		var changes api.WeddingChanges
		if err := json.Unmarshal([]byte(v.PostFormValue("changes")), &changes); err != nil {
			return nil, formProblem(err)
		}
		return v.changePreview(x, changes)
	}
	e, err := x.readEdit(v.PostForm)
	if err != nil {
		return nil, err
	}
	if v.PostForm.Has("undo") {
		e.set("undo", e.number("undo"))
	}
	dialog, err := v.changePreview(x, e.changes)
	if err != nil {
		return nil, e.atInputs(err)
	}
	return dialog, nil
}

const unchangedWords = "The wedding already has these details, so there is nothing to save."

// changePreview returns the dialog for some changes to the wedding as it is now.
func (v *visit) changePreview(x *weddingView, changes api.WeddingChanges) (templ.Component, error) {
	if len(changes) == 0 {
		return asNotice{warning(unchangedWords)}, nil
	}
	chosen, err := v.whoConfirms(x, changes)
	if err != nil {
		return nil, err
	}
	after, err := v.PatchWedding(v.Context(), x.ID, api.WeddingPatch{Changes: confirmedBy(changes, chosen), DryRun: true, Together: true})
	if err != nil {
		return nil, err
	}
	text, _ := json.Marshal(changes) // the API has read it
	c := &change{x: x, changes: string(text), lines: differences(x.lines(), (&weddingView{View: &after.View, rows: x.rows, zone: x.zone}).lines())}
	if len(c.lines)+len(after.Proposed) == 0 {
		return asNotice{warning(unchangedWords)}, nil
	}
	if since, err := strconv.ParseUint(v.PostFormValue("version"), 10, 64); err == nil && since != x.Version {
		history, _ := v.WeddingHistory(v.Context(), x.ID) // the lines have the current values in any case
		for _, h := range slices.DeleteFunc(history, func(h api.ChangedFact) bool { return h.Version <= since }) {
			c.meanwhile = append(c.meanwhile, x.change(&h))
		}
	}
	c.addAsked(&after, chosen)
	c.addRecipients(&after)
	return changeDialog(c), nil
}

// lines returns everything that the form can change, in words.
func (x *weddingView) lines() []pair {
	all := append([]pair{{"Couple", x.Couple}}, x.details()...)
	all = append(all, pair{"Wedding", x.inputs().Get(wedding.FactStatus)})
	for _, item := range x.RunSheet.Items {
		hasDetails := item.Duration > 0 || len(item.Participants) > 0 || item.Note+item.Place != ""
		if item.ID != wedding.Ceremony || hasDetails {
			all = append(all, pair{item.Title + "\x00" + item.ID, joinWords(" · ", x.hours(&item), x.aboutItem(&item), item.Note)})
		}
	}
	return all
}

// differences returns the lines that differ. A label's end, from a NUL on, only tells it from others.
func differences(before, after []pair) (all []heldValue) {
	old := map[string]string{}
	for _, p := range before {
		old[p.label] = p.value
	}
	add := func(label, now string) {
		if shown, _, _ := strings.Cut(label, "\x00"); old[label] != now {
			all = append(all, heldValue{label: shown, value: old[label], now: now})
		}
		delete(old, label)
	}
	for _, p := range after {
		add(p.label, p.value)
	}
	for _, label := range slices.Sorted(maps.Keys(old)) {
		add(label, "")
	}
	return all
}

// addRecipients adds who is told what, and what the planner should know first.
func (c *change) addRecipients(after *api.PatchedWedding) {
	systems := map[string]bool{}
	for _, n := range after.Notified {
		systems[n.Integration] = true
	}
	for _, m := range after.Messages {
		name := cmp.Or(c.x.participantName(m.Participant), m.Recipient, "Someone else")
		for _, r := range c.x.rows {
			if at := slices.IndexFunc(r.Methods, func(own wedding.Method) bool { return own.Integration == m.Integration && own.To == m.Recipient }); at >= 0 {
				name = personName(r.Name, r.ID, r.Kind) + " (" + methodWords(r.Methods[at].Kind) + ")"
			}
		}
		at := slices.IndexFunc(c.told, func(t toldRow) bool { return t.Message == m.Message })
		if at < 0 {
			at, c.told = len(c.told), append(c.told, toldRow{Message: m.Message})
		}
		c.told[at].names = append(c.told[at].names, name)
		delete(systems, m.Integration)
	}
	c.systems = len(systems)
	for _, id := range after.Unreached {
		c.unreached = append(c.unreached, c.x.participantName(id))
	}
	for _, clash := range after.Clashes {
		other := " also works at the wedding of " + clash.Couple
		if clash.Wedding == "" {
			other = " has another wedding"
		}
		c.cautions = append(c.cautions, c.x.participantName(clash.Participant)+other+" on "+longDay(clash.Date)+".")
	}
	for _, w := range after.RunSheet.Warnings {
		c.cautions = append(c.cautions, w.Message)
	}
	for _, name := range after.Proposed {
		c.cautions = append(c.cautions, factLabel(name)+" is decided elsewhere, so your value is only proposed.")
	}
}

func (*Admin) saveChange(v *visit, x *weddingView) (templ.Component, error) {
	var changes api.WeddingChanges
	version, err := strconv.ParseUint(v.PostFormValue("version"), 10, 64)
	if err = cmp.Or(err, json.Unmarshal([]byte(v.PostFormValue("changes")), &changes)); err != nil {
		return nil, formProblem(err)
	}
	_, err = v.PatchWedding(v.Context(), x.ID, api.WeddingPatch{Changes: confirmedBy(changes, v.chosenToConfirm(x)), Version: &version, Together: true})
	if err != nil && problem.Of(err).Code == problem.PreconditionFailed {
		return v.changePreview(x, changes)
	}
	return goTo(weddingURL(x.ID)), err
}
