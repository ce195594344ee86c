package planner

import (
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/api"
)

func (h *Handler) routePeople(s *site.Router) {
	if s.Server.Config.People == nil {
		return
	}
	s.Page(site.Page{Path: site.PeoplePath, Name: "People", Icon: "person", Scope: access.PeopleWrite, Show: func(v *site.Visit) (site.Screen, error) {
		all, err := v.People(v.Context())
		slices.SortStableFunc(all, func(a, b access.Key) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
		var agencies []api.Agency
		if err == nil && v.May(access.Admin) {
			agencies, err = v.Agencies(v.Context())
		}
		return site.Screen{Title: "People", Body: peopleBody(v, all, agencies), Live: []site.Part{{ID: "staff", Body: peopleTable(v, all)}}}, err
	}})
	s.Act(site.PeoplePath+"/invite", func(v *site.Visit) (_ templ.Component, err error) {
		in := api.Invitee{Email: v.PostFormValue("email"), Name: v.PostFormValue("name"), Role: v.PostFormValue("role"), Quiet: v.PostForm.Has("quiet")}
		in.ChangeRole = v.PostForm.Has("changeRole")
		if in.Owner, err = site.ReadOwner(v.PostFormValue("owner")); err != nil {
			return nil, err
		}
		person, err := v.InvitePerson(v.Context(), in)
		return invited(person, in.Quiet), err
	})
	s.Act(site.PeoplePath+"/{id}/remove", func(v *site.Visit) (templ.Component, error) {
		return site.Done("Removed, and signed out everywhere."), v.RemovePerson(v.Context(), v.PathValue("id"))
	})
}
