package admin

import (
	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const agenciesPath = "/admin/agencies"

func (*Admin) routeAgencies(s *site) {
	s.page(page{path: agenciesPath, name: "Agencies", icon: "people", group: operationsGroup, scope: access.Admin, show: func(v *visit) (screen, error) {
		all, err := v.Agencies(v.Context())
		return screen{title: "Agencies", body: agenciesBody(all)}, err
	}})
	s.act(agenciesPath, func(v *visit) (templ.Component, error) {
		all, err := v.Agencies(v.Context())
		for _, other := range all {
			if other.ID == v.PostFormValue("id") {
				err = wrongField(problem.FieldInvalid, "id", other.Name+" has this ID; choose another one")
			}
		}
		if err != nil {
			return nil, err
		}
		return goTo(agenciesPath), v.ChangeAgency(v.Context(), v.PostFormValue("id"), api.SettingsChange{"name": v.PostFormValue("name")})
	})
}
