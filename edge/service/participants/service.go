// Package participants has the people of a wedding: who works on it, who has which facts, and what they have answered.
package participants

import (
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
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
	Remarks         op.Func[op.Wedding, op.Page[ListedRemark]]
	ReadRemarks     op.Func[op.WeddingWith[*RemarksRead], op.Page[ListedRemark]]
	WithdrawDecline op.Func[RowRef, messaging.Row]
	Couple          op.Func[op.Wedding, CoupleAddresses]
	PutCouple       op.Func[op.WeddingWith[CoupleAddresses], CoupleAddresses]
	List            op.Func[op.Wedding, op.Page[Participant]]
	Put             op.Func[PutInput, Participant]
	Remove          op.Action[RemoveInput]
	Recipients      op.Func[op.Wedding, Recipients]
	Confirm         op.Func[ConfirmInput, messaging.Row]
	Ask             op.Func[RowRef, messaging.Row]
	NoteTold        op.Action[RowRef]
	PutAddress      op.Func[AddressInput, messaging.Row]
	History         op.Func[op.Wedding, op.Page[ChangedFact]]

	// Store is like Put, but creates the wedding if necessary, and does not read the result back. It has no route.
	Store op.Func[PutInput, team.Participant]

	cfg    Config
	link   op.Action[linkRecordInput]
	unlink op.Action[systemRef]
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareParticipants(set.Under("weddings"))
	svc.declareRecipients(set.Under("weddings"))
	svc.declareRemarks(set.Under("weddings"))
	svc.declareCouple(set.Under("weddings"))
	return svc
}
