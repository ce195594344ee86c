package admin

import (
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

const peoplePath = "/admin/people"

func (a *Admin) routePeople(s *site) {
	if a.cfg.People == nil {
		return
	}
	s.page(page{path: peoplePath, name: "People", icon: "person", scope: access.PeopleWrite, show: func(v *visit) (screen, error) {
		all, err := v.People(v.Context())
		slices.SortStableFunc(all, func(a, b access.Key) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
		var agencies []api.Agency
		if err == nil && v.may(access.Admin) {
			agencies, err = v.Agencies(v.Context())
		}
		return screen{title: "People", body: peopleBody(v, all, agencies), live: []part{{"staff", peopleTable(v, all)}}}, err
	}})
	s.act(peoplePath+"/invite", func(v *visit) (_ templ.Component, err error) {
		in := api.Invitee{Email: v.PostFormValue("email"), Name: v.PostFormValue("name"), Role: v.PostFormValue("role"), Quiet: v.PostForm.Has("quiet")}
		if in.Owner, err = readOwner(v.PostFormValue("owner")); err != nil {
			return nil, err
		}
		person, err := v.InvitePerson(v.Context(), in)
		return invited(person, in.Quiet), err
	})
	s.act(peoplePath+"/{id}/remove", func(v *visit) (templ.Component, error) {
		return done("Removed, and signed out everywhere."), v.RemovePerson(v.Context(), v.PathValue("id"))
	})
}
