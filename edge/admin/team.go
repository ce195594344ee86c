package admin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// routeTeam adds the actions that change who works on a wedding.
func (a *Admin) routeTeam(s *site) {
	const row = weddingPath + "{id}/people/{row}"
	for _, path := range []string{weddingPath + "{id}/add", row + "/replace"} {
		s.part(path, a.supplierForm)
		s.act(path, a.addSupplier)
	}
	s.part(row+"/remove", func(v *visit) (templ.Component, error) {
		x, r, err := v.findPerson()
		if err != nil {
			return nil, err
		}
		return removeDialog(x, x.person(r), r), nil
	})
	s.act(row+"/remove", func(v *visit) (templ.Component, error) {
		x, r, err := v.findPerson()
		if err != nil {
			return nil, err
		}
		return asNotice{done(x.person(r).name + " no longer works on this wedding.")}, v.DeleteParticipant(v.Context(), x.ID, r.ID)
	})
}

// findReplaced returns the wedding in the path, and the supplier to replace. Her row is empty if the path names none.
func (v *visit) findReplaced() (*weddingView, *wedding.Row, error) {
	if v.PathValue("row") != "" {
		return v.findPerson()
	}
	x, err := v.findWedding()
	return x, &wedding.Row{}, err
}

func (*Admin) supplierForm(v *visit) (templ.Component, error) {
	_, old, err := v.findReplaced()
	if err != nil {
		return nil, err
	}
	known, err := v.Directory(v.Context())
	return supplierDialog(v.URL.Path, old, known, v.AddressKinds()), err
}

func (*Admin) addSupplier(v *visit) (templ.Component, error) {
	x, old, err := v.findReplaced()
	if err != nil {
		return nil, err
	}
	text := func(name string) string { return strings.TrimSpace(v.PostFormValue(name)) }
	p := api.Participant{Name: text("name"), Role: text("role"), Email: text("email"), Mobile: text("mobile"), Phone: text("mobile")}
	if p.Name == "" {
		return nil, wrongField(problem.FieldInvalid, "name", "enter the supplier’s name")
	}
	present, err := v.Participants(v.Context(), x.ID)
	known, failed := v.Directory(v.Context())
	if err = cmp.Or(err, failed); err != nil {
		return nil, err
	}
	if p = v.Recognize(p, known); slices.ContainsFunc(present, func(other api.Participant) bool {
		return other.SamePerson(&p) && (other.ID == old.ID || strings.EqualFold(other.Role, p.Role))
	}) {
		return nil, wrongField(problem.FieldInvalid, "name", p.Name+" already works on this wedding")
	}
	p.ID = cmp.Or(old.ID, p.FreeID(present)) // the items name her predecessor's ID
	if err := v.IntroduceParticipant(v.Context(), x.ID, p); err != nil {
		return nil, supplierProblem(err)
	}
	return asNotice{done(p.Name + " now works on this wedding.")}, nil
}

// supplierProblem rewords a refusal that names a setting, and shows one about the number at the form's only input for it.
func supplierProblem(err error) error {
	p := problem.Of(err)
	if len(p.Errors) != 1 {
		return p
	}
	wrong := p.Errors[0]
	if strings.Contains(wrong.Reason, "portal.accounts") {
		wrong.Reason = "no account can send to this address yet; add one under Settings"
	}
	return wrongField(p.Code, strings.Replace(wrong.Field, "phone", "mobile", 1), wrong.Reason)
}

// rowAction is a button or a link in a person's row.
type rowAction struct {
	name, label string
	attributes  templ.Attributes
}

// actions returns what the planner can do about a person, beginning with what helps most. team adds the actions that
// change who works on the wedding.
func (p *person) actions(write, team bool) (all []rowAction) {
	add := func(offered bool, name, label string, attributes templ.Attributes) {
		if offered {
			all = append(all, rowAction{name, label, attributes})
		}
	}
	opens := func(name string) templ.Attributes {
		return templ.Attributes{"hx-get": p.url(name), "hx-target": "#prompt"}
	}
	posts := func(name string) templ.Attributes {
		return templ.Attributes{"hx-post": p.url(name), "hx-target": "#notices", "hx-swap": "afterbegin", "hx-sync": "this:drop"}
	}
	supplier, settled := write && p.kind == wedding.KindParticipant, p.state == wedding.StateConfirmed || p.state == wedding.Declined
	add(telURL(p.phone) != "", "call", "Call", templ.Attributes{"href": telURL(p.phone), "title": p.phone})
	add(write && p.answers(), "confirm", map[bool]string{false: "Confirmed by phone", true: "Change answer"}[settled], opens("confirm"))
	add(write && p.askable(), "ask", "Ask again", posts("ask"))
	add(write && p.answers() && p.state == wedding.Declined, "withdraw", "Withdraw decline", posts("withdraw"))
	add(supplier, "address", "Correct address", opens("address"))
	add(supplier && (team || p.state == wedding.Declined), "replace", "Replace", opens("replace"))
	add(supplier && team, "remove", "Remove", opens("remove"))
	main := map[wedding.State]string{wedding.Unreachable: "address", wedding.Declined: "replace", wedding.Failed: "ask", wedding.NotNotified: "ask"}[p.state]
	if at := slices.IndexFunc(all, func(a rowAction) bool { return a.name == main }); at > 0 {
		all = slices.Concat(all[at:at+1], all[:at], all[at+1:])
	}
	return all
}
