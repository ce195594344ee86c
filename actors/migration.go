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

// ConvertWeddings converts the weddings of earlier releases, unless that has been done; see [migration.Migration.RunFirst].
// [System.Start] calls it too, but can neither be interrupted nor return an error.
func (s *System) ConvertWeddings(ctx context.Context) error {
	m := migration.Migration{Weddings: s.weddings}
	return m.RunFirst(ctx)
}
