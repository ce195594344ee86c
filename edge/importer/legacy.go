package importer

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// lacksFirstContact reports whether a participant was entered by name but never got a contact, although p has an
// address. An interrupted import of an earlier release could cause that, and left no note.
func (im *importer) lacksFirstContact(ctx context.Context, w *wedding.Wedding, p participants.Participant) bool {
	if p.Email+p.Mobile == "" || im.Contacts.EverStored(p.Owner) {
		return false
	}
	stored, entered := w.Participants.ParticipantOf(p.Owner), im.Suppliers.Recognize(ctx, p, nil)
	return stored != nil && entered.SamePerson(&p) && len(im.Weddings.Directory().Methods(w, stored)) == 0
}
