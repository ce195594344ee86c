// Package participants has the people of a wedding: who works on it, who has which facts, and what they have answered.
package participants

import (
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/keys"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings  *weddings.Client
	Registry  *registry.Registry
	Contacts  *contacts.Service
	Directory *directory.Service
	Keys      *keys.Service
	Publisher ingest.Preparer
	Audit     *op.Audit
	Now       func() time.Time
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	List            op.Func[op.Wedding, op.Page[Participant]]
	Put             op.Func[PutInput, Participant]
	Remove          op.Action[RemoveInput]
	Recipients      op.Func[op.Wedding, Recipients]
	Confirm         op.Func[ConfirmInput, messaging.Row]
	Ask             op.Func[RowRef, messaging.Row]
	NoteTold        op.Action[RowRef]
	PutAddress      op.Func[AddressInput, messaging.Row]
	History         op.Func[op.Wedding, op.Page[ChangedFact]]
	Remarks         op.Func[op.Wedding, op.Page[ListedRemark]]
	ReadRemarks     op.Func[op.WeddingWith[*RemarksRead], op.Page[ListedRemark]]
	WithdrawDecline op.Func[RowRef, messaging.Row]
	Couple          op.Func[op.Wedding, CoupleAddresses]
	PutCouple       op.Func[op.WeddingWith[CoupleAddresses], CoupleAddresses]

	// Store is like Put, but creates the wedding if necessary, and does not read the result back. It has no route.
	Store op.Func[PutInput, team.Participant]

	cfg    Config
	link   op.Action[linkRecordInput]
	unlink op.Action[systemRef]
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("weddings")
	svc.List = op.Add(r, "get-participants", "GET /api/weddings/{id}/participants", svc.listParticipants, op.ReadsWeddings(),
		"List the suppliers who work on a wedding",
		op.Details("A supplier's API key sees only that supplier's entry."))
	op.Add(r, "get-participant", "GET /api/weddings/{id}/participants/{participant}", svc.getParticipant, op.ReadsWeddings(),
		"Get a participant",
		op.Details("A supplier's API key sees only that supplier's entry."))
	svc.Put = op.Add(r, "put-participant", "PUT /api/weddings/{id}/participants/{participant}", svc.putParticipant, op.Needs(access.WeddingsWrite),
		"Add or update a participant",
		op.Details("Lets the supplier see the wedding, which must exist."+op.PlannersOnlyDoc))
	svc.Store = op.Add(r, "put-participant", op.NoRoute, svc.storeParticipant, op.Needs(access.WeddingsWrite), "")
	svc.Remove = op.AddAction(r, "delete-participant", "DELETE /api/weddings/{id}/participants/{participant}", svc.deleteParticipant, op.Needs(access.WeddingsWrite),
		"Remove a participant",
		op.Details("The supplier becomes a participant again only by being added, or if the product later publishes booking.confirmed for the supplier."+op.PlannersOnlyDoc))

	svc.Recipients = op.Add(r, "get-recipients", "GET /api/weddings/{id}/recipients", svc.listRecipients, op.Needs(access.WeddingsRead),
		"List who has which of a wedding's facts",
		op.Details("There is a row for each participant, other person and system. A participant's API key sees only that participant's rows, without answers and addresses. A couple's key is refused."))
	svc.Confirm = op.Add(r, "confirm-recipient", "POST /api/weddings/{id}/recipients/{row}/confirm", svc.confirmRecipient, op.Needs(access.WeddingsWrite),
		"Record an answer that a person gave by phone or in a reply",
		op.Details("The response is 412 if a value that the person must confirm has changed since the given version, or if the reply is read or outdated."+op.PlannersOnlyDoc))
	svc.Ask = op.Add(r, "ask-recipient", "POST /api/weddings/{id}/recipients/{row}/ask", svc.askRecipient, op.Needs(access.WeddingsWrite),
		"Ask a participant again",
		op.Details("Sends the current facts now, even if reminders are off. The row can also be a system's or the couple's."+op.PlannersOnlyDoc))
	svc.NoteTold = op.AddAction(r, "note-told", "POST /api/weddings/{id}/recipients/{row}/told", svc.noteTold, op.Needs(access.WeddingsWrite),
		"Note that the planner has told a supplier whether she is needed",
		op.Details("The row of a removed supplier then goes, and a participant's row loses its twin. No message is sent or stopped."+op.PlannersOnlyDoc))
	svc.PutAddress = op.Add(r, "put-recipient-address", "PUT /api/weddings/{id}/recipients/{row}/address", svc.putAddress, op.Needs(access.WeddingsWrite),
		"Correct or add a participant's address, and ask again",
		op.Details("Changes the participant's own integration, or the mapping for the participant's channel, so the address applies to all of their weddings. "+
			"If the participant has no contact method of that kind, it adds one through an account in portal.accounts."+op.PlannersOnlyDoc))
	const (
		path = "/api/weddings/{id}/recipients/{row}/record"
		who  = " A planner can do this for any of the wedding's systems, and a supplier for her own."
	)
	scopes := append(op.Needs(access.WeddingsWrite), op.Needs(access.IntegrationsWrite, access.ChannelsRead)...)
	svc.link = op.AddAction(r, "link-record", "PUT "+path, svc.linkRecord, scopes, "Link a wedding to its record in a vendor's system",
		op.Details("The record then gets the current facts. The response is 422 if it is linked to another wedding."+who))
	svc.unlink = op.AddAction(r, "unlink-record", "DELETE "+path, svc.unlinkRecord, scopes, "Remove the link between a wedding and a vendor's record",
		op.Details("The record stays as it is."+who))
	svc.History = op.Add(r, "get-wedding-history", "GET /api/weddings/{id}/history", svc.weddingHistory, op.Needs(access.WeddingsRead),
		"List the latest changes of a wedding's facts, newest first",
		op.Details("A wedding keeps its last 24 changes of items and delays, and its last 24 of other facts."+op.PlannersOnlyDoc))

	svc.Remarks = op.Add(r, "get-remarks", "GET /api/weddings/{id}/remarks", svc.listRemarks, op.Needs(access.WeddingsRead),
		"List people's comments and replies, newest first",
		op.Details("It includes those of people who have left the wedding."+op.PlannersOnlyDoc))
	svc.ReadRemarks = op.Add(r, "read-remarks", "POST /api/weddings/{id}/remarks/read", svc.readRemarks, op.Needs(access.WeddingsWrite),
		"Mark comments and replies as read",
		op.Details("Returns all of them."+op.PlannersOnlyDoc))
	svc.WithdrawDecline = op.Add(r, "withdraw-decline", "DELETE /api/weddings/{id}/recipients/{row}/decline", svc.withdrawDecline, op.Needs(access.WeddingsWrite),
		"Withdraw a person's decline", op.Responds(http.StatusOK),
		op.Details("The person then has no answer, and must confirm."+op.PlannersOnlyDoc))

	svc.Couple = op.Add(r, "get-couple-addresses", "GET /api/weddings/{id}/couple", svc.getCouple, op.Needs(access.WeddingsRead),
		"Get the couple's addresses", op.Details("They are those of the couple's contact."+op.PlannersOnlyDoc))
	svc.PutCouple = op.Add(r, "put-couple-addresses", "PUT /api/weddings/{id}/couple", svc.putCouple, op.Needs(access.WeddingsWrite),
		"Replace the couple's addresses",
		op.Details("Creates or changes the couple's contact, which gets the wedding's later changes through an account in portal.accounts."+op.PlannersOnlyDoc))
	return svc
}
