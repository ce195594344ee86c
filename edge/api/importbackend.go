package api

import (
	"cmp"
	"context"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/problem"
)

func (a *API) importEnv(ctx context.Context) importer.Env {
	who := callerOf(ctx)
	return importer.Env{
		Backend: importBackend{Local{a, who}}, Caller: who.Caller, Editor: a.editor(ctx, ""),
		Weddings: a.cfg.Weddings, Contacts: a.cfg.Contacts, Now: a.cfg.Now,
	}
}

// importBackend implements [importer.Backend] with the handlers. Each context must carry the caller.
type importBackend struct{ Local }

func (b importBackend) ReadWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error) {
	return b.api.findWedding(ctx, id)
}

func (b importBackend) Entries(ctx context.Context) ([]*wedding.Entry, error) {
	return b.api.findEntries(ctx, wedding.Query{}, false)
}

func (b importBackend) Entry(id string) *wedding.Entry {
	return b.api.lookupWedding(b.who.Caller, id)
}

func (b importBackend) ResolveID(ctx context.Context, id *string, kind event.IDKind) error {
	return b.api.resolveWedding(ctx, id, kind)
}

func (b importBackend) Preview(ctx context.Context, id string, changes facts.Changes, messages bool) (*importer.Preview, error) {
	out, err := b.api.patchWedding(ctx, &patchWeddingInput{ID: id, DryRun: true, Messages: messages, Body: changes})
	if err != nil {
		return nil, err
	}
	preview := &importer.Preview{View: out.Body.View, Deliveries: len(out.Body.Notified), Proposed: out.Body.Proposed}
	for _, m := range out.Body.Messages {
		preview.Messages = append(preview.Messages, importer.ImportMessage{Participant: m.Participant, Address: m.Recipient, About: cmp.Or(m.Subject, m.Text)})
	}
	return preview, nil
}

func (b importBackend) Patch(ctx context.Context, id string, version uint64, changes facts.Changes, combine, silent bool) (pending bool, err error) {
	out, err := b.api.patchWedding(ctx, &patchWeddingInput{ID: id, IfMatch: etag(version), Together: true, Combine: combine, Body: changes, silent: silent})
	if err != nil {
		return false, err
	}
	return out.Body.Pending, nil
}

func (b importBackend) HasChanges(ctx context.Context, id string, changes facts.Changes) (applied, pending bool) {
	facts, _, err := WeddingChanges(changes).read(b.api.cfg.Publisher)
	if err != nil {
		return false, false
	}
	p, err := b.api.planPatch(ctx, &patchWeddingInput{ID: id}, func(w *wedding.Wedding, e *weddings.Edit) (err error) {
		e.Changes, err = facts.resolve(w, e.Author)
		return err
	})
	if err != nil || len(p.Events) > 0 {
		return false, false
	}
	return true, p.stored != p.wedding.Version
}

func (b importBackend) ParticipantView(ctx context.Context, w *wedding.Wedding, p *team.Participant) resource.Participant {
	return b.api.participantView(ctx, w, p)
}

func (b importBackend) PutParticipant(ctx context.Context, id string, p resource.Participant, notify bool) error {
	_, err := b.api.storeParticipant(ctx, &putParticipantInput{ID: id, Participant: p.ID, Notify: strconv.FormatBool(notify), Body: p})
	return err
}

func (b importBackend) RemoveParticipant(ctx context.Context, id, participant string) error {
	return errOf(b.api.deleteParticipant(ctx, &participantInput{ID: id, Participant: participant}))
}

func (b importBackend) PutCouple(ctx context.Context, id string, addresses []string) error {
	return errOf(b.api.putCouple(ctx, &weddingBodyInput[CoupleAddresses]{id, CoupleAddresses{addresses}}))
}

func (b importBackend) NewOwner(wanted facts.Owner) facts.Owner {
	return b.newOwner(wanted)
}

func (b importBackend) SanitizeNames(name, role *string) error {
	return b.api.sanitizeNames(name, role)
}

func (b importBackend) CreateContact(ctx context.Context, c contacts.Contact) error {
	return errOf(b.api.createContact(ctx, &body[contacts.Contact]{c}))
}

func (b importBackend) UpdateContact(ctx context.Context, c contacts.Contact) error {
	change := resource.ContactChange{Name: &c.Name, Role: &c.Role, Language: &c.Language, Prefers: &c.Prefers, Addresses: &c.Addresses}
	return errOf(b.api.changeContact(ctx, &changeContactInput{ID: c.ID, IfMatch: etag(c.Revision), Body: change}))
}

func (b importBackend) Settings() registry.Settings {
	return b.settings()
}

func (b importBackend) Reaches(kind event.AddressKind) bool {
	return b.reaches(kind)
}

func (b importBackend) Layouts() []registry.Layout {
	return b.api.stored(b.who.Agency()).Layouts
}

func (b importBackend) ChangeStored(ctx context.Context, edit func(*registry.Stored) error) error {
	return b.api.changeStored(ctx, b.who.Agency(), edit)
}

func (b importBackend) ProblemOf(err error) *problem.Problem {
	return problemOf(err)
}
