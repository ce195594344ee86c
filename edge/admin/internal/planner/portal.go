package planner

import (
	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/guests"
)

const portalPath = "/admin/portal"

// routePortal adds the actions that open a supplier's portal and sign the supplier out.
func (h *Handler) routePortal(s *site.Router) {
	s.Act(portalPath+"/open", site.About(portalOwner, func(v *site.Visit, owner map[string]string) (templ.Component, error) {
		link, err := v.Guests.CreateLink(v.Context(), guests.ViewOnlyLink(owner, site.OriginOf(v.Request)))
		return portalLink(registry.OwnerWords(owner), link.URL), err
	}))
	s.Act(portalPath+"/end", site.About(portalOwner, endSessions))
}

// endSessions signs an owner out of the portal. It revokes the calendar link only if the form asks for that.
func endSessions(v *site.Visit, owner map[string]string) (templ.Component, error) {
	keepCalendar := v.PostFormValue("calendar") == ""
	out, err := v.Guests.EndVisits(v.Context(), op.BodyOf(guests.EndPortalInputBody{Owner: owner, KeepCalendar: keepCalendar}))
	if err != nil {
		return nil, err
	}
	text := site.Sentence(registry.OwnerWords(owner)) + " had no open session or unused link."
	if n := out.Ended; n > 0 {
		text = "Signed out " + registry.OwnerWords(owner) + ": revoked " + site.Count(n) + site.Plural(n, " session or link.", " sessions and links.")
	}
	if keepCalendar {
		return site.AsNotice{Component: site.Done(text + " Their calendar is not affected.")}, nil
	}
	return site.AsNotice{Component: site.Done(text + " Their calendar link no longer works.")}, nil
}

// portalOwner reads the owner from the form.
func portalOwner(v *site.Visit) (map[string]string, error) {
	owner, err := site.ReadOwner(v.PostFormValue("owner"))
	if err == nil && len(owner) == 0 {
		err = site.WrongField(problem.FieldInvalid, "owner", "enter the supplier's ID, such as 42")
	}
	return owner, err
}
