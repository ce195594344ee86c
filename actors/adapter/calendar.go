package adapter

import (
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording"
)

// Agenda lists a person's items for a calendar entry on a date, one per line.
func Agenda(lines []event.SheetLine, date string, words *wording.Catalog) string {
	return protocol.Agenda(lines, date, words)
}
