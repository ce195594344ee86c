// Package keys has the API keys, and the people who sign in without one.
package keys

import (
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Keyring      *access.Keyring
	People       *access.People
	Registry     *registry.Registry
	Contacts     *contacts.Service
	Weddings     *weddings.Client
	Settings     *settings.Service
	Integrations *integrations.Service
	Clients      func() channels.Clients // returns nil if the node serves none
	Audit        *op.Audit
	Now          func() time.Time
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	List         op.Func[op.PageInput, op.Page[access.Key]]
	Create       op.Func[op.Body[access.Key], NewKey]
	Revoke       op.Action[Ref]
	People       op.Func[op.PageInput, op.Page[access.Key]]
	Invite       op.Func[op.Body[Invitee], InvitedPerson]
	RemovePerson op.Action[Ref]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("keys")
	svc.List = op.Add(r, "list-keys", "GET /api/keys", svc.listKeys, op.Needs(access.KeysRead),
		"List API keys and people, without secret values")
	svc.Create = op.Add(r, "create-key", "POST /api/keys", svc.createKey, op.Needs(access.KeysWrite),
		"Create an API key", op.Responds(http.StatusCreated), op.ReturnsSecret,
		op.Details("The new key cannot have more access than the calling key. Its secret value is shown only in this response. "+
			"Repeating the request with the same Idempotency-Key returns 409 "+problem.AnswerNotKept+"."))
	op.Add(r, "get-key", "GET /api/keys/{id}", svc.getKey, op.Needs(access.KeysRead),
		"Get an API key, without its secret value")
	svc.Revoke = op.AddAction(r, "revoke-key", "DELETE /api/keys/{id}", svc.revokeKey, op.Needs(access.KeysWrite),
		"Revoke an API key immediately on all nodes",
		op.Details("The revoked key must not have more access than the calling key."))
	op.Add(r, "list-scopes", "GET /api/scopes", listScopes, op.Needs(),
		"List the available scopes")

	const within = "The person must not have more access than the calling key."
	svc.People = op.Add(r, "list-people", "GET /api/people", svc.listPeople, op.Needs(access.PeopleWrite), "List the people who can sign in")
	svc.Invite = op.Add(r, "invite-person", "POST /api/people", svc.invitePerson, op.Needs(access.PeopleWrite), "Invite a person, or change her name or role",
		op.Details("If the owner already has a person with the address, that person is changed and keeps her id. Another role is a conflict, unless changeRole is set. "+within))
	svc.RemovePerson = op.AddAction(r, "remove-person", "DELETE /api/people/{id}", svc.removePerson, op.Needs(access.PeopleWrite),
		"Remove a person, and end her sessions on all nodes", op.Details("Her address is also removed from her owner's plannerEmail and replyTo. "+within))
	op.Add(r, "create-sign-in-link", "POST /api/people/{id}/sign-in-link", svc.createSignInLink, op.Needs(access.PeopleWrite),
		"Create a link that signs a person in", op.Responds(http.StatusCreated), op.ReturnsSecret, op.Details("The link works once, on any node, for ten minutes. "+within))
	return svc
}
