package planner

import (
	"slices"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/service/directory"
)

// preferredCard returns the form for a contact's preferred method, or nothing if there is no choice to make. It reads the contact
// again, because the list of suppliers is cached.
func preferredCard(v *site.Visit, id string) templ.Component {
	if id == "" || !v.May(access.ContactsWrite) {
		return templ.NopComponent
	}
	c, err := v.Directory.Get(v.Context(), directory.Ref{ID: id})
	kinds := c.Kinds()
	if err != nil || len(kinds) < 2 {
		return templ.NopComponent
	}
	if !slices.Contains(kinds, c.Prefers) {
		c.Prefers = ""
	}
	return preferredForm(id, kinds, c.Prefers)
}

func (*Handler) savePreferred(v *site.Visit) (templ.Component, error) {
	change := directory.ContactChange{Prefers: new(v.PostFormValue("prefers"))}
	_, err := v.Directory.Change(v.Context(), directory.ChangeInput{ID: v.FormValue("contact"), Body: change})
	return site.Done("Saved. It applies to all of their weddings."), err
}
