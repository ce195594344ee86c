package admin

import (
	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const portalPath = "/admin/portal"

// routePortal adds the actions that open a supplier's portal and sign the supplier out.
func (a *Admin) routePortal(s *site) {
	s.act(portalPath+"/open", func(v *visit) (templ.Component, error) {
		owner, err := portalOwner(v)
		if err != nil {
			return nil, err
		}
		base := "http://" + v.Host
		if overTLS(v.Request) {
			base = "https://" + v.Host
		}
		link, err := v.PortalLink(v.Context(), owner, base)
		if err != nil {
			return nil, err
		}
		return portalLink(api.OwnerWords(owner), link), nil
	})
	s.act(portalPath+"/end", func(v *visit) (templ.Component, error) {
		owner, err := portalOwner(v)
		if err != nil {
			return nil, err
		}
		n, err := v.EndPortalVisits(v.Context(), owner)
		if err != nil {
			return nil, err
		}
		return asNotice{done("Signed out " + api.OwnerWords(owner) + ": revoked " + count(n) + plural(n, " session or link", " sessions and links") + " and disabled the calendar link.")}, nil
	})
}

// portalOwner reads the owner from the form.
func portalOwner(v *visit) (map[string]string, error) {
	owner, err := readOwner(v.PostFormValue("owner"))
	if err == nil && len(owner) == 0 {
		err = wrongField(problem.FieldInvalid, "owner", "enter the supplier's ID, such as 42")
	}
	return owner, err
}
