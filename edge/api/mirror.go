package api

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
	"github.com/wedsync/wedsync/edge/problem"
)

// Mirror carries out some writes as one change, with the handlers of the matching operations. It returns the reason for each
// write that is wholly or partly invalid, and nil for the others. After an error, it must be called again with the same writes.
func (a *API) Mirror(ctx context.Context, writes mirror.Writes) (refusals []error, err error) {
	ctx, env := a.asOutbox(ctx)
	return mirror.Apply(ctx, env, writes)
}

// MirroredSubjects returns the weddings and contacts that have been read from the product's tables, such as "wedding 7", sorted. It
// requires Config.Outbox.
func (a *API) MirroredSubjects(ctx context.Context) ([]string, error) {
	return mirror.Subjects(a.asOutbox(ctx))
}

// ExpireMirrored deletes the checksums of the product's rows for the weddings that have expired. It requires Config.Outbox.
func (a *API) ExpireMirrored(ctx context.Context) error {
	return mirror.Expire(a.asOutbox(ctx))
}

func (a *API) asOutbox(ctx context.Context) (context.Context, mirror.Env) {
	who := caller{Caller: access.Everybody("outbox"), changedBy: byOutbox}
	env := mirror.Env{Backend: mirrorBackend{Local{a, who}}, Outbox: a.cfg.Outbox, Weddings: a.cfg.Weddings, Contacts: a.cfg.Contacts, Now: a.cfg.Now}
	return context.WithValue(ctx, callerKey{}, who), env
}

func (a *API) routeOutbox(r router) {
	handle(r, "list-outbox-differences", "GET /api/outbox/differences", a.listOutboxDifferences, needs(access.Admin),
		"Compare the product's mirrored tables with wedsync",
		details("Each page covers some weddings and contacts, so it can be empty although more follow. The node must have the setting outbox.dsn."))
	a.routeOutboxApproval(r)
}

// requireOutbox checks that the caller may see the outbox, and that this node is connected to it.
func requireOutbox(ctx context.Context, connected bool) error {
	if err := requireAllOwners(ctx, "the outbox covers all weddings and contacts"); err != nil || connected {
		return err
	}
	return problem.New(problem.Conflict, "this node reads no outbox; ask a node that has the setting outbox.dsn")
}

type outboxDifferencesInput struct {
	After string `query:"after" doc:"The value of next from the previous page."`
	Limit int    `query:"limit" minimum:"1" maximum:"500" default:"500" doc:"The number of weddings and contacts to compare."`
}

func (a *API) listOutboxDifferences(ctx context.Context, in *outboxDifferencesInput) (*body[page[mirror.OutboxDifference]], error) {
	if err := requireOutbox(ctx, a.cfg.Outbox.Inspect != nil); err != nil {
		return nil, err
	}
	ctx, env := a.asOutbox(ctx)
	all, next, err := mirror.Differences(ctx, env, in.After, in.Limit, a.cfg.Country)
	return listed(all, next), err
}

// mirrorBackend implements [mirror.Backend] with the handlers. Each context must carry the caller.
type mirrorBackend struct{ Local }

func (b mirrorBackend) ReadWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error) {
	return b.api.findWedding(ctx, id)
}

func (b mirrorBackend) WeddingOrNew(ctx context.Context, id string) (*wedding.Wedding, error) {
	return b.api.weddingOrNew(ctx, id)
}

func (b mirrorBackend) Edit(ctx context.Context, id string, fill func(*wedding.Wedding, *weddings.Edit) error) error {
	return errOf(run(ctx, b.Local, "patch-wedding", func(ctx context.Context) (*struct{}, error) { return nil, b.editAndAudit(ctx, id, fill) }))
}

// errNoChange ends an edit that has nothing to do.
var errNoChange = errors.New("nothing changes")

func (b mirrorBackend) editAndAudit(ctx context.Context, id string, fill func(*wedding.Wedding, *weddings.Edit) error) error {
	var names []string
	_, err := b.api.editWedding(ctx, &patchWeddingInput{ID: id}, func(w *wedding.Wedding, e *weddings.Edit) error {
		err := fill(w, e)
		names = slices.Sorted(maps.Keys(e.Changes))
		if err == nil && len(names) == 0 {
			return errNoChange
		}
		return err
	})
	if errors.Is(err, errNoChange) {
		return nil
	}
	b.api.audit(ctx, nil, "wedding.patch", id, fmt.Sprintf("%.256s", strings.Join(names, ", ")), err)
	return err
}

func (b mirrorBackend) Assign(ctx context.Context, id, agency string) error {
	in := &assignInput{ID: id}
	in.Body.Agency = agency
	return errOf(call(ctx, b.Local, "assign-wedding", b.api.assignWedding, in))
}

func (b mirrorBackend) DeleteWedding(ctx context.Context, id string) error {
	return errOf(call(ctx, b.Local, "delete-wedding", b.api.deleteWedding, &deleteWeddingInput{ID: id}))
}

func (b mirrorBackend) Field(name string) (known, isFact bool) {
	known = isChangeField(name)
	return known, known && !isOption(name) && name != itemsField
}

func (b mirrorBackend) ReadFacts(changes facts.Changes) (facts.Changes, error) {
	facts, _, err := WeddingChanges(changes).read(b.api.cfg.Publisher)
	return facts, err
}

func (b mirrorBackend) ItemChanges(w *wedding.Wedding, items map[string]mirror.Fields) (facts.Changes, error) {
	given := map[string]itemFields{}
	for id, fields := range items {
		given[id] = itemFields(fields)
	}
	return itemChanges(w, nil, given, true)
}

func (b mirrorBackend) PutParticipant(ctx context.Context, id, participant string, p resource.Participant, notify bool) error {
	store := func(ctx context.Context, in *putParticipantInput) (*team.Participant, error) {
		stored, err := b.api.storeParticipant(ctx, in)
		return &stored, err
	}
	in := &putParticipantInput{ID: id, Participant: participant, Notify: strconv.FormatBool(notify), Body: p}
	return errOf(call(ctx, b.Local, "put-participant", store, in))
}

func (b mirrorBackend) RemoveParticipant(ctx context.Context, id, participant string, quiet bool) error {
	in := &participantInput{ID: id, Participant: participant}
	if quiet {
		in.Notify = "false"
	}
	return errOf(call(ctx, b.Local, "delete-participant", b.api.deleteParticipant, in))
}

func (b mirrorBackend) PutContact(ctx context.Context, owner facts.Owner, change resource.ContactChange, email, mobile *string) error {
	put := func(ctx context.Context, in *changeContactInput) (*struct{}, error) {
		edit := func(c *contacts.Contact) error { return b.api.editContact(c, in.Body) }
		return nil, b.api.cfg.Contacts.Put(ctx, b.api.editor(ctx, "for a contact"), owner, edit, email, mobile)
	}
	return errOf(call(ctx, b.Local, "change-contact", put, &changeContactInput{ID: registry.ContactID(owner), Body: change}))
}

func (b mirrorBackend) DeleteContact(ctx context.Context, id string) error {
	return errOf(call(ctx, b.Local, "delete-contact", b.api.deleteContact, &deleteContactInput{ID: id}))
}

func (b mirrorBackend) AuditContact(ctx context.Context, id string) func(detail string, err *error) {
	return b.api.onContact(ctx, "contact.change", id)
}

func (b mirrorBackend) ProblemOf(err error) *problem.Problem {
	return problemOf(err)
}
