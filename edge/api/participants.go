package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/problem"
)

type getParticipantInput struct {
	ID          string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Participant string `path:"participant" doc:"The participant's id."`
}

type participantInput struct {
	ID          string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Participant string `path:"participant" doc:"The participant's id."`
	Notify      string `query:"notify" enum:"true,false" doc:"Whether the participant is told, and their invitation withdrawn. Default: true, unless they were added with notify=false."`
}

type putParticipantInput struct {
	ID          string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Participant string `path:"participant" doc:"The participant's id, which is usually the supplier's id."`
	Notify      string `query:"notify" enum:"true,false" doc:"Whether the participant is sent an introduction, and from then on whatever they lack. Default: true. An earlier false stays, unless the body has email or mobile."`
	Body        resource.Participant
}

type conflictInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Fact string `path:"fact" maxLength:"256" doc:"The fact that the conflict is about, such as guestCount or item:set-up."`
}

func (a *API) routeParticipants(r router) {
	handle(r, "get-participants", "GET /api/weddings/{id}/participants", a.listParticipants, readsWeddings(),
		"List the suppliers who work on a wedding",
		details("A supplier's API key sees only that supplier's entry."))
	handle(r, "get-participant", "GET /api/weddings/{id}/participants/{participant}", a.getParticipant, readsWeddings(),
		"Get a participant",
		details("A supplier's API key sees only that supplier's entry."))
	handle(r, "put-participant", "PUT /api/weddings/{id}/participants/{participant}", a.putParticipant, needs(access.WeddingsWrite),
		"Add or update a participant",
		details("Lets the supplier see the wedding, which must exist. No event is published on the supplier's channel."+plannersOnlyDoc))
	handle(r, "delete-participant", "DELETE /api/weddings/{id}/participants/{participant}", a.deleteParticipant, needs(access.WeddingsWrite),
		"Remove a participant",
		details("The supplier becomes a participant again only by being added, or if the product later publishes booking.confirmed for the supplier."+plannersOnlyDoc))
	handle(r, "dismiss-conflict", "DELETE /api/weddings/{id}/conflicts/{fact}", a.dismissConflict, needs(access.WeddingsWrite),
		"Dismiss a conflict or a problem",
		details("Hides the conflict until its values change. If there is none, it hides the problems with that name."+plannersOnlyDoc))
}

// participantView includes the ways to reach a participant only for a planner. It leaves out a contact's role, which a client
// that sends the participant back would make the wedding's.
func (a *API) participantView(ctx context.Context, w *wedding.Wedding, p *team.Participant) resource.Participant {
	out := resource.Participant{ID: p.ID, Role: p.OwnRole(), Name: p.Name, Owner: p.Owner, Channels: p.ChannelsOrDefault()}
	if callerOf(ctx).Plans() {
		c, dir := a.cfg.Contacts.Of(contacts.Editor{}, p.Owner), a.cfg.Weddings.Directory()
		if out.Email, out.Mobile = c.First(event.AddressEmail), c.First(event.AddressPhone); p.Phone != "" {
			out.Phone = dir.Complete(p, dir.Methods(w, p)).Phone
		}
	}
	return out
}

func (a *API) listParticipants(ctx context.Context, in *weddingInput) (*body[page[resource.Participant]], error) {
	w, viewer, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	var items []resource.Participant
	for _, p := range w.Participants.Active() {
		if seesParticipant(callerOf(ctx).Caller, viewer, p) {
			items = append(items, a.participantView(ctx, w, p))
		}
	}
	return listed(items, ""), nil
}

func (a *API) getParticipant(ctx context.Context, in *getParticipantInput) (*body[resource.Participant], error) {
	w, viewer, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	for _, p := range w.Participants.Active() {
		if p.ID == in.Participant && seesParticipant(callerOf(ctx).Caller, viewer, p) {
			return &body[resource.Participant]{a.participantView(ctx, w, p)}, nil
		}
	}
	return nil, unknownParticipant(in.ID, in.Participant)
}

func unknownParticipant(id, participant string) error {
	return problem.New(problem.ParticipantUnknown, "wedding %q has no participant %.140q", id, participant)
}

const decidesParticipants = "only the product decides who works on a wedding"

func (a *API) putParticipant(ctx context.Context, in *putParticipantInput) (*body[resource.Participant], error) {
	if callerOf(ctx).Plans() { // any other caller is refused below
		if err := a.requireWedding(ctx, in.ID); err != nil {
			return nil, err
		}
	}
	p, err := a.storeParticipant(ctx, in)
	if err != nil {
		return nil, err
	}
	w, _, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(w.Participants.Active(), func(stored *team.Participant) bool { return stored.ID == p.ID }); at >= 0 {
		p = *w.Participants.Active()[at] // it may have kept its channels
	}
	return &body[resource.Participant]{a.participantView(ctx, w, &p)}, nil
}

// storeParticipant is like putParticipant, but creates the wedding if necessary, and does not read the result back.
func (a *API) storeParticipant(ctx context.Context, in *putParticipantInput) (p team.Participant, err error) {
	defer func() {
		a.audit(ctx, nil, "wedding.participant.put", in.ID, fmt.Sprintf("%.128s", in.Participant), err)
	}()
	if err := requirePlanner(ctx, decidesParticipants); err != nil {
		return p, err
	}
	p, err = a.readParticipant(in.Participant, in.Body)
	if err != nil {
		return p, err
	}
	p.Notify = choice(in.Notify)
	w, err := a.weddingOrNew(ctx, in.ID)
	if err == nil {
		p.Owner, err = a.resolveOwner(ctx, w, &p, len(in.Body.Owner) > 0)
	}
	if err == nil && callerOf(ctx).Agency() != "" {
		err = a.confine(w, &p)
	}
	if err == nil {
		by := a.editor(ctx, "given with a participant")
		by.Prefers = in.Body.Prefers
		err = a.cfg.Contacts.Join(ctx, by, in.ID, p, in.Body.Email, in.Body.Mobile)
	}
	return p, err
}

// confine refuses the channels that a participant whom an agency adds does not have already.
func (a *API) confine(w *wedding.Wedding, p *team.Participant) error {
	has := cmp.Or(w.Participants.ParticipantOf(p.Owner), &team.Participant{Owner: p.Owner}).ChannelsOrDefault()
	if at := slices.IndexFunc(p.Channels, func(channel string) bool { return !slices.Contains(has, channel) }); at >= 0 {
		return &event.FieldError{Field: "channels", Reason: fmt.Sprintf("an agency cannot choose the channel %q; leave the channels out", p.Channels[at])}
	}
	return a.cfg.Contacts.CheckOwner(p.Owner)
}

// choice returns the value of an optional Boolean parameter, or nil if it is not given.
func choice(text string) *bool {
	if text == "" {
		return nil
	}
	return new(text == "true")
}

// readParticipant validates and sanitizes a participant.
func (a *API) readParticipant(id string, in resource.Participant) (team.Participant, error) {
	p := team.Participant{ID: id, Phone: strings.TrimSpace(in.Phone), Owner: in.Owner, Channels: lists.Distinct(in.Channels)}
	if len(p.Owner) == 0 {
		p.Owner = facts.Owner{facts.SupplierVar: id}
	}
	switch {
	case !event.ValidSegment(id):
		return p, problem.New(problem.FieldInvalid, "the participant's id %.140q must have 1 to %d characters from A-Z a-z 0-9 _ - and .", id, event.MaxSegmentBytes)
	case in.ID != "" && in.ID != id:
		return p, problem.New(problem.FieldInvalid, "the id %.80q in the body does not match %.80q in the path", in.ID, id)
	case p.Phone != "" && (!address.ResemblesPhone(p.Phone) || !strings.ContainsAny(p.Phone, "123456789")):
		return p, &event.FieldError{Field: "phone", Reason: fmt.Sprintf("%q must be a phone number, such as +49 171 2345678", p.Phone)}
	case in.Prefers != "" && (in.Email+in.Mobile == "" || !contract.ReachByKind(in.Prefers).Personal()):
		return p, &event.FieldError{Field: "prefers", Reason: fmt.Sprintf("%q must be the kind of an address in the same request, such as email or sms", in.Prefers)}
	case p.Owner.Couple() != "":
		return p, &event.FieldError{Field: "owner", Reason: "names a couple; a participant is a supplier, such as supplierId=42"}
	}
	if err := a.cfg.Contacts.CheckOwner(p.Owner); err != nil {
		return p, err
	}
	for i, channel := range in.Channels {
		if err := errors.Join(event.CheckChannel(channel), event.CheckNotSystem(channel)); err != nil {
			return p, &event.FieldError{Field: fmt.Sprintf("channels[%d]", i), Reason: err.Error()}
		}
	}
	p.Role, p.Name = in.Role, in.Name
	err := a.sanitizeNames(&p.Name, &p.Role)
	return p, err
}

func (a *API) deleteParticipant(ctx context.Context, in *participantInput) (_ *struct{}, err error) {
	defer func() {
		a.audit(ctx, nil, "wedding.participant.delete", in.ID, fmt.Sprintf("%.128s", in.Participant), err)
	}()
	if _, err := a.managedWedding(ctx, in.ID, decidesParticipants); err != nil {
		return nil, err
	}
	if err = a.cfg.Weddings.Dismiss(ctx, in.ID, in.Participant, choice(in.Notify)); errors.Is(err, facts.ErrNotFound) {
		err = unknownParticipant(in.ID, in.Participant)
	}
	return &struct{}{}, err
}

func (a *API) dismissConflict(ctx context.Context, in *conflictInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.conflict.dismiss", in.ID, in.Fact, err) }()
	if _, err := a.managedWedding(ctx, in.ID, "conflicts are for the planner to decide"); err != nil {
		return nil, err
	}
	if err = a.cfg.Weddings.DismissConflict(ctx, in.ID, in.Fact); errors.Is(err, facts.ErrNotFound) {
		err = problem.New(problem.ConflictUnknown, "wedding %q has no conflict about %q", in.ID, in.Fact)
	}
	return &struct{}{}, err
}

// Participants returns the suppliers who work on a wedding (get-participants).
func (l Local) Participants(ctx context.Context, id string) ([]resource.Participant, error) {
	return items(call(ctx, l, "get-participants", l.api.listParticipants, &weddingInput{id}))
}

// PutParticipant adds or updates the participant with p's id (put-participant).
func (l Local) PutParticipant(ctx context.Context, id string, p resource.Participant) (resource.Participant, error) {
	return bodyOf(call(ctx, l, "put-participant", l.api.putParticipant, &putParticipantInput{id, p.ID, "", p}))
}

// IntroduceParticipant is like PutParticipant, but notifies even a participant who was added with notify=false.
func (l Local) IntroduceParticipant(ctx context.Context, id string, p resource.Participant) error {
	return errOf(call(ctx, l, "put-participant", l.api.putParticipant, &putParticipantInput{id, p.ID, "true", p}))
}

// DeleteParticipant removes a participant (delete-participant).
func (l Local) DeleteParticipant(ctx context.Context, id, participant string) error {
	return errOf(call(ctx, l, "delete-participant", l.api.deleteParticipant, &participantInput{id, participant, ""}))
}

// DismissConflict hides the conflict about a fact (dismiss-conflict).
func (l Local) DismissConflict(ctx context.Context, id, fact string) error {
	return errOf(call(ctx, l, "dismiss-conflict", l.api.dismissConflict, &conflictInput{id, fact}))
}

// RenameParticipant changes a participant's name and role (put-participant). Her contact gets the new name too, if it has the old one
// and the caller manages it.
func (l Local) RenameParticipant(ctx context.Context, id string, p resource.Participant, name, role string) error {
	_, err := run(ctx, l, "put-participant", func(ctx context.Context) (contacts.Contact, error) {
		renamed := resource.Participant{Name: name, Role: role, Phone: p.Phone, Owner: p.Owner, Channels: p.Channels}
		stored, err := l.api.storeParticipant(ctx, &putParticipantInput{id, p.ID, "", renamed})
		by := l.api.editor(ctx, "given with a participant")
		c := l.api.cfg.Contacts.Of(by, p.Owner)
		if err != nil || c.ID == "" || c.Name != p.Name || c.Name == stored.Name {
			return c, err
		}
		return l.api.cfg.Contacts.Change(ctx, by, c.ID, func(c *contacts.Contact) error {
			c.Name = stored.Name
			return nil
		})
	})
	return err
}
