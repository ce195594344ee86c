package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/migration"
)

// Migrate converts the data of earlier releases; see [migration.Migration].
func (s *System) Migrate(ctx context.Context, offeredTypes func() []string, importCalendars func(context.Context) (remain bool, err error)) {
	m := migration.Migration{Weddings: s.weddings, Contacts: s.contacts, OfferedTypes: offeredTypes, ImportCalendars: importCalendars}
	m.Run(ctx)
}
