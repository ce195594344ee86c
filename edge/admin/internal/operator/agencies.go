package operator

import (
	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/settings"
)

const agenciesPath = "/admin/agencies"

func (*Handler) routeAgencies(s *site.Router) {
	s.Page(site.Page{Path: agenciesPath, Name: "Agencies", Icon: "people", Group: site.OperationsGroup, Scope: access.Admin, Show: func(v *site.Visit) (site.Screen, error) {
		all, err := op.Items(v.Settings.ListAgencies(v.Context(), op.Everything()))
		return site.Screen{Title: "Agencies", Body: agenciesBody(all)}, err
	}})
	s.Act(agenciesPath, func(v *site.Visit) (templ.Component, error) {
		all, err := op.Items(v.Settings.ListAgencies(v.Context(), op.Everything()))
		for _, other := range all {
			if other.ID == v.PostFormValue("id") {
				err = site.WrongField(problem.FieldInvalid, "id", other.Name+" has this ID; choose another one")
			}
		}
		if err != nil {
			return nil, err
		}
		change := settings.Change{"name": v.PostFormValue("name")}
		_, err = v.Settings.PatchAgency(v.Context(), settings.PatchAgencyInput{ID: v.PostFormValue("id"), Body: change})
		return site.GoTo(agenciesPath), err
	})
}
