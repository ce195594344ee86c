package admin

import (
	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const portalPath = "/admin/portal"

// routePortal adds the actions that open a supplier's portal and sign the supplier out.
func (a *Admin) routePortal(s *site) {
	s.act(portalPath+"/open", about(portalOwner, func(v *visit, owner map[string]string) (templ.Component, error) {
		link, err := v.PortalLink(v.Context(), owner, originOf(v.Request))
		return portalLink(api.OwnerWords(owner), link), err
	}))
	s.act(portalPath+"/end", about(portalOwner, endSessions))
}

// endSessions signs an owner out of the portal. It revokes the calendar link only if the form asks for that.
func endSessions(v *visit, owner map[string]string) (templ.Component, error) {
	keepCalendar := v.PostFormValue("calendar") == ""
	n, err := v.EndPortalSessions(v.Context(), owner, keepCalendar)
	if err != nil {
		return nil, err
	}
	text := sentence(api.OwnerWords(owner)) + " had no open session or unused link."
	if n > 0 {
		text = "Signed out " + api.OwnerWords(owner) + ": revoked " + count(n) + plural(n, " session or link.", " sessions and links.")
	}
	if keepCalendar {
		return asNotice{done(text + " Their calendar is not affected.")}, nil
	}
	return asNotice{done(text + " Their calendar link no longer works.")}, nil
}

// portalOwner reads the owner from the form.
func portalOwner(v *visit) (map[string]string, error) {
	owner, err := readOwner(v.PostFormValue("owner"))
	if err == nil && len(owner) == 0 {
		err = wrongField(problem.FieldInvalid, "owner", "enter the supplier's ID, such as 42")
	}
	return owner, err
}
