package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Invitee describes a person who is to sign in.
type Invitee struct {
	Email string            `json:"email" maxLength:"254" doc:"The address that gets the person's sign-in codes."`
	Name  string            `json:"name" doc:"Shown in the audit log and in a wedding's history: 1 to 64 characters, without a slash."`
	Role  string            `json:"role" enum:"admin,planner,viewer"`
	Owner map[string]string `json:"owner,omitempty" minProperties:"1" doc:"Restricts the person to one owner's data, as for an API key. The caller's variables are added."`
	Quiet bool              `json:"quiet,omitempty" doc:"Sends no invitation, for example because your product signs the person in with links."`

	ChangeRole bool `json:"changeRole,omitempty" doc:"Allows changing the role of a person who is already invited."`
}

// InvitedPerson is a person who has just been stored.
type InvitedPerson struct {
	access.Key
	NotMailed string `json:"notMailed,omitempty" doc:"Why the invitation could not be sent. The person is stored anyway."`
}

type signInLink struct {
	URL       string    `json:"url" doc:"A single-use URL that signs the person in. Append &to=/admin/wedding/ID to open that page."`
	ExpiresAt time.Time `json:"expiresAt"`
}

func (a *API) routePeople(r router) {
	if a.cfg.People == nil {
		return
	}
	const within = "The person must not have more access than the calling key."
	handle(r, "list-people", "GET /api/people", a.listPeople, needs(access.PeopleWrite), "List the people who can sign in")
	handle(r, "invite-person", "POST /api/people", a.invitePerson, needs(access.PeopleWrite), "Invite a person, or change her name or role",
		details("If the owner already has a person with the address, that person is changed and keeps her id. Another role is a conflict, unless changeRole is set. "+within))
	handle(r, "remove-person", "DELETE /api/people/{id}", a.removePerson, needs(access.PeopleWrite),
		"Remove a person, and end her sessions on all nodes", details("Her address is also removed from her owner's plannerEmail and replyTo. "+within))
	handle(r, "create-sign-in-link", "POST /api/people/{id}/sign-in-link", a.createSignInLink, needs(access.PeopleWrite),
		"Create a link that signs a person in", responds(http.StatusCreated), returnsSecret, details("The link works once, on any node, for ten minutes. "+within))
}

func (a *API) listPeople(ctx context.Context, in *pageInput) (*body[page[access.Key]], error) {
	all := slices.DeleteFunc(a.cfg.Keys.Keys(callerOf(ctx).Caller), func(k access.Key) bool { return k.Email == "" })
	slice, next := paginate(all, in.After, in.Limit, func(k access.Key) string { return k.ID })
	return &body[page[access.Key]]{page[access.Key]{append([]access.Key{}, slice...), next}}, nil
}

func (a *API) invitePerson(ctx context.Context, in *body[Invitee]) (_ *body[InvitedPerson], err error) {
	by, out, former := callerOf(ctx), InvitedPerson{}, ""
	store := a.cfg.People.Invite
	if in.Body.ChangeRole {
		store = a.cfg.People.Assign
	}
	if err = a.checkAgencyOf(by, in.Body.Owner); err == nil {
		out.Key, former, err = store(ctx, by.Caller, access.Key{Email: in.Body.Email, Name: in.Body.Name, Role: in.Body.Role, Owner: in.Body.Owner})
	}
	if other, ok := errors.AsType[*access.RoleError](err); ok {
		err = problem.New(problem.Conflict, "%v; to change the role, use the list on the People page, changeRole or --change-role", other)
	}
	if err = noGuest(err); err == nil && former == access.RoleAdmin && out.Role != former {
		err = a.disconnectDemoted(ctx, out.ID)
	}
	a.auditKey(ctx, "person.invite", out.ID, &out.Key, err)
	if err == nil && !in.Body.Quiet {
		notes := fmt.Sprintf("You are invited to %s as %s. To sign in, enter this email address at %s/admin/sign-in", cmp.Or(a.AgencyName(out.Owner), "work on weddings"), out.Role, a.publicURL())
		if err := a.mail(ctx, by.Tenant(), out.Email, event.TypeTeamInvitation, map[string]string{"from": a.PersonName(by.PersonID()), "notes": notes}); err != nil {
			out.NotMailed = err.Error()
		}
	}
	return &body[InvitedPerson]{out}, err
}

// checkAgencyOf returns an error if a person would be bound to an agencyId without belonging to an agency. Only an
// unrestricted caller learns which agencies exist.
func (a *API) checkAgencyOf(by caller, owner map[string]string) error {
	for name := range owner {
		if name != event.AgencyVar && slices.Contains([]string{"agency", "agencyid", "agency_id"}, strings.ToLower(name)) {
			return &event.FieldError{Field: "owner", Reason: fmt.Sprintf("has the variable %q; an agency's is agencyId", name)}
		}
	}
	id := cmp.Or(by.Owner()[event.AgencyVar], owner[event.AgencyVar])
	if id == "" {
		return nil
	} else if len(owner) > 1 || !by.Plans() {
		return &event.FieldError{Field: "owner", Reason: "agencyId must be the only variable, and name an agency that the API key has access to"}
	}
	_, err := a.agency(id)
	return err
}

// AgencyName returns the name of the agency that an owner is, or "". It checks no permissions.
func (a *API) AgencyName(owner map[string]string) string {
	agency, _ := a.agency(owner[event.AgencyVar])
	return agency.Name
}

func (a *API) createSignInLink(ctx context.Context, in *keyInput) (*body[signInLink], error) {
	all, err := a.cfg.People.Link(ctx, callerOf(ctx).Caller, in.ID)
	if errors.Is(err, access.ErrUnknown) {
		err = noPerson(in.ID)
	}
	e, err := append(all, access.Entrance{})[0], noKey(err, in.ID)
	a.auditKey(ctx, "person.link", in.ID, &e.Person, err)
	return &body[signInLink]{signInLink{a.publicURL() + "/admin/enter?person=" + e.Token.Reveal(), a.cfg.Now().Add(access.LinkAge).UTC()}}, err
}

func (a *API) auditKey(ctx context.Context, action, id string, k *access.Key, err error) {
	a.audit(ctx, auditedOwner(k.Owner, callerOf(ctx).Tenant()), action, id, strings.TrimSpace(k.Name+" "+k.Email+" "+k.Role), err)
}

func noPerson(id string) error {
	return problem.New(problem.NotFound, "there is no person with the id %.80q", id)
}

// PersonName returns a person's name, or "" if she has been removed. It checks no permissions.
func (a *API) PersonName(id string) string {
	k, _ := a.cfg.Keys.Key(a.insecure, id)
	return k.Name
}

// publicURL returns the URL with which links in messages begin, or "".
func (a *API) publicURL() string {
	if a.cfg.Weddings == nil {
		return a.Settings().URL
	}
	return cmp.Or(a.Settings().URL, a.cfg.Weddings.LinkURL())
}

// MailAccount returns the id of the account that sends invitations and sign-in codes, or "". It is always the
// installation's: an owner who could read the codes could sign in as anybody.
func (a *API) MailAccount() string {
	for _, account := range a.cfg.Contacts.Accounts(a.Settings().Accounts...) {
		if e, ok := a.cfg.Integrations.Lookup(account.ID); ok && account.Vendor == "email" && len(e.Integration.Owner) == 0 {
			return account.ID
		}
	}
	return ""
}

// MailCode sends a sign-in code. It counts toward no owner's budget, because anybody can request one.
func (a *API) MailCode(ctx context.Context, to, code string) error {
	const notes = "Enter this code on the sign-in page where you requested it. Never give it to anybody. If you did not request it, ignore this message."
	return a.mail(ctx, "", to, event.TypeAddressCode, map[string]string{"code": code, "notes": notes})
}

// mail sends one message, which is not stored.
func (a *API) mail(ctx context.Context, tenant, to, eventType string, fields map[string]string) error {
	in := event.Integration{ID: "sign-in", Account: a.MailAccount(), ChargedTo: tenant}
	if in.Account == "" {
		return errors.New("there is no mail account; add one in Settings")
	}
	return a.mailThrough(ctx, in, map[string]string{"to": to, "language": "en"}, eventType, fields) // the pages are in English
}

// mailThrough is like mail, for an integration that is not stored and shares an account.
func (a *API) mailThrough(ctx context.Context, in event.Integration, settings map[string]string, eventType string, fields map[string]string) error {
	in.Vendor = "email"
	in.Settings, _ = json.Marshal(settings) // text cannot fail
	payload, _ := json.Marshal(fields)
	attempt, err := a.cfg.Engine.Tell(ctx, a.cfg.Mappings.Draft(in), event.Event{Type: eventType, Payload: payload})
	if err == nil && attempt.Verdict != contract.KindDelivered.String() {
		err = fmt.Errorf("the mail account did not send it (%s)", attempt.Reason)
	}
	return err
}

// People returns the people that the caller can access (list-people).
func (l Local) People(ctx context.Context) ([]access.Key, error) {
	return items(call(ctx, l, "list-people", l.api.listPeople, &pageInput{Limit: 1 << 30}))
}

// InvitePerson invites a person, or changes her name or role (invite-person).
func (l Local) InvitePerson(ctx context.Context, in Invitee) (InvitedPerson, error) {
	return bodyOf(call(ctx, l, "invite-person", l.api.invitePerson, &body[Invitee]{in}))
}

// RemovePerson removes a person (remove-person).
func (l Local) RemovePerson(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "remove-person", l.api.removePerson, &keyInput{id}))
}
