// Package importer creates and updates weddings and contacts from a planner's files.
//
// An import first compares each row with what is stored, and reports the differences, mistakes and questions. It then applies
// the rows with a few goroutines, which end before it returns. Repeating an interrupted import completes it.
//
// The names of the request and report types are those of the OpenAPI schemas.
package importer

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/problem"
)

// Env is what an import uses on behalf of one caller.
type Env struct {
	Backend
	Caller   *access.Caller
	Editor   contacts.Editor // the caller, for Contacts
	Weddings *weddings.Client
	Contacts *contacts.Service
	Now      func() time.Time
}

// Backend has the API's operations. They apply the same checks as they do for a request.
type Backend interface {
	Finder
	Patcher
	People
	Suppliers
	ContactStore
	SettingsStore
	Reporter
}

// Finder finds the weddings that the caller may see.
type Finder interface {
	// ReadWedding also returns the owner as whom the caller sees it. The error may be [wedding.ErrNotFound].
	ReadWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error)
	Entries(ctx context.Context) ([]*wedding.Entry, error)
	// Entry returns nil if there is no such wedding.
	Entry(id string) *wedding.Entry
	// ResolveID replaces an ID that an agency has chosen with the stored one. It returns an *event.FieldError if an ID of the
	// given kind could mean two weddings.
	ResolveID(ctx context.Context, id *string, kind event.IDKind) error
}

// Patcher changes a wedding's facts.
type Patcher interface {
	Preview(ctx context.Context, id string, changes facts.Changes, messages bool) (*Preview, error)
	// Patch fails if the wedding has another version. With combine, a person gets one message for all weddings, and with silent, none.
	Patch(ctx context.Context, id string, version uint64, changes facts.Changes, combine, silent bool) (pending bool, err error)
	// HasChanges reports whether a patch would change nothing. pending means that the values are published but not saved.
	HasChanges(ctx context.Context, id string, changes facts.Changes) (applied, pending bool)
}

// People reads and changes a wedding's participants and its couple's addresses.
type People interface {
	ParticipantView(ctx context.Context, w *wedding.Wedding, p *team.Participant) resource.Participant
	// PutParticipant also sends the participant an introduction, if notify is set.
	PutParticipant(ctx context.Context, id string, p resource.Participant, notify bool) error
	RemoveParticipant(ctx context.Context, id, participant string) error
	PutCouple(ctx context.Context, id string, addresses []string) error
}

// Suppliers identifies the suppliers in a file.
type Suppliers interface {
	// Directory returns the named suppliers who have a contact or work on a wedding.
	Directory(ctx context.Context) ([]resource.Participant, error)
	// Recognize gives p the owner of the matching known supplier, or a new owner.
	Recognize(p resource.Participant, known []resource.Participant) resource.Participant
	// NewOwner returns the owner under which the caller stores a contact.
	NewOwner(wanted facts.Owner) facts.Owner
}

// ContactStore writes contacts.
type ContactStore interface {
	SanitizeNames(name, role *string) error
	CreateContact(ctx context.Context, c contacts.Contact) error
	// UpdateContact fails if the stored contact has another revision.
	UpdateContact(ctx context.Context, c contacts.Contact) error
}

// SettingsStore has the settings of the caller's agency, or of the installation.
type SettingsStore interface {
	Settings() registry.Settings
	// Reaches reports whether an account can send to a kind of address.
	Reaches(kind event.AddressKind) bool
	// Layouts returns the choices that earlier imports have stored.
	Layouts() []registry.Layout
	ChangeStored(ctx context.Context, edit func(*registry.Stored) error) error
}

// Reporter reports results.
type Reporter interface {
	Audit(ctx context.Context, action, target, detail string, err error)
	// ProblemOf returns the response that the API gives for an error.
	ProblemOf(err error) *problem.Problem
}

// Preview is a wedding as it would be after a patch.
type Preview struct {
	wedding.View
	Deliveries int
	Messages   []ImportMessage // to people, if they were asked for
	Proposed   []string        // the facts that another source owns
}
