package planner

import (
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/keys"
	"github.com/wedsync/wedsync/edge/service/settings"
)

func (h *Handler) routePeople(s *site.Router) {
	s.Page(site.Page{Path: site.PeoplePath, Name: "People", Icon: "person", Scope: access.PeopleWrite, Show: func(v *site.Visit) (site.Screen, error) {
		all, err := op.Items(v.Keys.People(v.Context(), op.Everything()))
		slices.SortStableFunc(all, func(a, b access.Key) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
		var agencies []settings.Agency
		if err == nil && v.May(access.Admin) {
			agencies, err = op.Items(v.Settings.ListAgencies(v.Context(), op.Everything()))
		}
		return site.Screen{Title: "People", Body: peopleBody(v, all, agencies), Live: []site.Part{{ID: "staff", Body: peopleTable(v, all)}}}, err
	}})
	s.Act(site.PeoplePath+"/invite", func(v *site.Visit) (_ templ.Component, err error) {
		in := keys.Invitee{Email: v.PostFormValue("email"), Name: v.PostFormValue("name"), Role: v.PostFormValue("role"), Quiet: v.PostForm.Has("quiet")}
		in.ChangeRole = v.PostForm.Has("changeRole")
		if in.Owner, err = site.ReadOwner(v.PostFormValue("owner")); err != nil {
			return nil, err
		}
		person, err := v.Keys.Invite(v.Context(), op.BodyOf(in))
		return invited(person, in.Quiet), err
	})
	s.Act(site.PeoplePath+"/{id}/remove", func(v *site.Visit) (templ.Component, error) {
		return site.Done("Removed, and signed out everywhere."), v.Keys.RemovePerson(v.Context(), keys.Ref{ID: v.PathValue("id")})
	})
}
