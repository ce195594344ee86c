// Package privacy exports and erases the data of a couple, a person or an agency, in every store.
package privacy

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/keys"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings     *weddings.Client
	Registry     *registry.Registry
	Contacts     *contacts.Service
	Keyring      *access.Keyring
	Sessions     *access.Sessions
	Calendars    Calendars
	Engine       Engine
	Analytics    func() Analytics // returns nil while there is no store
	Responses    Responses
	Settings     *settings.Service
	Integrations *integrations.Service
	Mappings     *mappings.Service
	Keys         *keys.Service
	Audit        *op.Audit
	Now          func() time.Time
}

// Engine is implemented by *actors.System.
type Engine interface {
	Erase(ctx context.Context, what erasure.Erase) (removed, left eraser.Erased, err error)
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	Identified(ctx context.Context, who *event.DataSubject) (rows uint64, err error)
	Erase(ctx context.Context, who *event.DataSubject) (rows, left uint64, err error)
	DataOf(ctx context.Context, who *event.DataSubject, found func(kind string, row []byte)) error
	EraseAgency(ctx context.Context, agency string) error
	RefreshWeddings(ctx context.Context) error
	RecopyWeddings(ctx context.Context, changes model.WeddingChanges) error
}

// Calendars searches the portal's stores. Its methods call found for each item that mentions the subject, and return their number.
// If remove is true, they also delete those items.
type Calendars interface {
	// Find searches the entries of calendars.
	Find(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error)
	// FindAccess searches calendar URLs, lists of channels and verification codes.
	FindAccess(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error)
}

// Responses stores the responses to idempotent requests.
type Responses interface {
	Erase(ctx context.Context, who ...*event.DataSubject) error
}

// Service has the operations. It is safe for concurrent use.
type Service struct {
	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("weddings")
	const looksAgain = " A second search follows. The response lists the remaining data, the settings that mention the subject, and other places that may have data. Data already sent to vendors is not affected."
	op.Add(r, "erase-wedding", "POST /api/weddings/{id}/erase", svc.eraseWedding, op.Needs(access.WeddingsErase),
		"Erase a couple's personal data", op.Timeout(eraseTimeout),
		op.Details("Overwrites and deletes the wedding, all events that mention the couple by any of its ids, their pending deliveries, dead letters, stored profile state, calendar entries and portal access. Rows in ClickHouse are "+
			"anonymized. Without ClickHouse, the records in the log are deleted too. An agency can erase only the weddings that it has created."+looksAgain))
	op.Add(r, "erase-person", "POST /api/people/erase", svc.erasePerson, op.Needs(access.WeddingsErase),
		"Erase the data of one person, such as a supplier's contact", op.Timeout(eraseTimeout),
		op.Details("Works like erasing a couple. It removes all events whose payload, channel or sender contains the address, with their deliveries. The address is also removed from weddings, vendor responses and audit records. The participant whom it reaches loses their name, answers, comments and links."+looksAgain))

	const once = " The export scans the whole log and never includes secrets."
	op.Add(r, "export-wedding", "GET /api/weddings/{id}/data", svc.exportWedding, op.Needs(access.WeddingsExport),
		"Export all stored data about a couple", op.Timeout(eraseTimeout),
		op.Details("Returns the data that an erasure would find; see docs/reference/personal-data.md for the exceptions. An agency gets the part that it holds."+once))
	op.Add(r, "export-person", "POST /api/people/data", svc.exportPerson, op.Needs(access.WeddingsExport),
		"Export all stored data about a person", op.Timeout(eraseTimeout),
		op.Details("The email address or phone number is sent in the body, so that it does not appear in URLs."+once))

	r = set.Under("agencies")
	op.Add(r, "export-agency", "GET /api/agencies/{id}/data", svc.exportAgency, op.Needs(access.Admin),
		"Export everything stored about an agency", op.Timeout(agencyTimeout), op.Details("It scans the whole log once for each wedding."))
	op.Add(r, "erase-agency", "POST /api/agencies/{id}/erase", svc.eraseAgency, op.Needs(access.Admin),
		"Erase an agency with its weddings, contacts, integrations, keys and people", op.Timeout(agencyTimeout), op.ReturnsSecret, // the response lists what it has erased
		op.Details("It scans the whole log once for each wedding. The agency itself is removed last, so repeating the call finishes an interrupted one."))
	return svc
}
