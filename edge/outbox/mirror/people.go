package mirror

import (
	"context"
	"errors"
	"strconv"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// writeContact creates, changes or removes a supplier's contact.
func (m *mirror) writeContact(ctx context.Context, n *netChange) (err error) {
	owner := map[string]string{facts.SupplierVar: n.id}
	id, contacts := registry.ContactID(owner), m.Contacts
	if n.removed {
		return unless(problem.ContactUnknown, m.Directory.Delete(ctx, directory.DeleteInput{ID: id}))
	}
	given := n.given(!contacts.EverStored(owner)) // an erased contact must not return with an unrelated change
	if len(given) == 0 {
		return nil
	}
	defer m.Directory.BeginAudit(ctx, "contact.change", id)("", &err)
	var change directory.ContactChange
	var email, mobile *string
	err = given.decode(map[string]any{
		"name": &change.Name, "role": &change.Role, "language": &change.Language, "timeZone": &change.TimeZone, "quietHours": &change.QuietHours,
		"prefers": &change.Prefers, "addresses": &change.Addresses, "email": &email, "mobile": &mobile,
	})
	if err != nil {
		return err
	}
	return m.Directory.Put(ctx, directory.PutInput{Owner: owner, Email: email, Mobile: mobile, Body: change})
}

// unless returns err, or nil if it is a problem with a code.
func unless(code string, err error) error {
	if p, ok := errors.AsType[*problem.Problem](err); ok && p.Code == code {
		return nil
	}
	return err
}

// arrivals are the participants whom a change has stored.
type arrivals struct {
	notify  map[string]bool // by ID, whether each is kept up to date once the change is complete
	joining []string        // the IDs of those who have not been kept up to date so far
}

// writeParticipants removes and stores the participants of w. Newcomers are not kept up to date yet, because their introduction must
// have the rest of the change.
func (m *mirror) writeParticipants(ctx context.Context, w *wedding.Wedding) (arrivals, error) {
	arrived, all := arrivals{notify: map[string]bool{}}, m.combine(setParticipant, removeParticipant)
	for _, n := range all { // first, so that a supplier who gets another ID is never absent
		if n.removed {
			continue
		}
		err := m.storeParticipant(ctx, w, n, &arrived)
		for m.refuseField(n, err) {
			err = m.storeParticipant(ctx, w, n, &arrived)
		}
		if err := m.refuseIfInvalid(n.rows, err); err != nil {
			return arrived, err
		}
	}
	for _, n := range all {
		if !n.removed || w.Participants.ParticipantByID(n.id) == nil {
			continue
		}
		err := m.removeParticipant(ctx, n.id, m.leavesQuietly(w, w.Participants.ParticipantByID(n.id)))
		if err := m.refuseIfInvalid(n.rows, unless(problem.ParticipantUnknown, err)); err != nil {
			return arrived, err
		}
	}
	return arrived, nil
}

func (m *mirror) storeParticipant(ctx context.Context, w *wedding.Wedding, n *netChange, arrived *arrivals) error {
	var p participants.Participant
	old, notify := w.Participants.ParticipantByID(n.id), true
	if old != nil && !n.replaced {
		p.Role, p.Name, p.Phone, p.Owner = old.OwnRole(), old.Name, old.Phone, old.Owner
		if m.Interrupted != nil { // that attempt may have left it false
			notify = string(n.unchanged["notify"]) != "false"
		} else if old.Notify != nil {
			notify = *old.Notify
		}
	}
	fields := n.given(old == nil)
	if string(fields["notify"]) == jsonNull {
		fields["notify"] = []byte("true")
	}
	err := fields.decode(map[string]any{
		"role": &p.Role, "name": &p.Name, "phone": &p.Phone, "email": &p.Email, "mobile": &p.Mobile, "prefers": &p.Prefers,
		"owner": &p.Owner, "channels": &p.Channels, "notify": &notify,
	})
	if err != nil {
		return err
	}
	owner := facts.Owner(p.Owner)
	if len(owner) == 0 {
		owner = facts.Owner{facts.SupplierVar: n.id}
	}
	present := w.Participants.ParticipantOf(owner)
	kept := present != nil && present.Notify != nil && *present.Notify
	if _, err := m.Participants.Store(ctx, participants.PutInput{ID: m.Wedding, Participant: n.id, Notify: strconv.FormatBool(notify && kept), Body: p}); err != nil {
		return err
	}
	arrived.notify[n.id] = notify
	if !kept && notify {
		arrived.joining = append(arrived.joining, n.id)
	}
	return nil
}

// dismissQuietly removes the participants that match, without a message.
func (m *mirror) dismissQuietly(ctx context.Context, match func(*wedding.Wedding, *team.Participant) bool) error {
	w, _, err := visible.FindWedding(ctx, m.Weddings, m.Wedding)
	if errors.Is(err, facts.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	for _, p := range w.Participants.Active() {
		if !match(w, p) {
			continue
		}
		if err := unless(problem.ParticipantUnknown, m.removeParticipant(ctx, p.ID, true)); err != nil {
			return err
		}
	}
	return nil
}

func (m *mirror) removeParticipant(ctx context.Context, id string, quiet bool) error {
	in := participants.RemoveInput{ID: m.Wedding, Participant: id}
	if quiet {
		in.Notify = "false"
	}
	return m.Participants.Remove(ctx, in)
}
