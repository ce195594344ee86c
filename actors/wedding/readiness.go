package wedding

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

// Readiness checks the wedding. stalled returns why an integration does not send, such as "paused", or "". The result is nil for a
// cancelled wedding if everybody knows about the cancellation.
func (w *Wedding) Readiness(dir Directory, stalled func(integration string) string) *readiness.Readiness {
	return w.checker().Readiness(w.directory(dir), stalled)
}

// Attention checks the wedding, and keeps only the findings that need the planner. Once the wedding is over, those are its unread
// remarks. It returns nil if there are none.
func (w *Wedding) Attention(dir Directory, now time.Time) *readiness.Readiness {
	return w.checker().Attention(w.directory(dir), now)
}

// Attendees returns a row for each person who is a participant, and whether [Wedding.Readiness] counts them as confirmed. A row has
// the ID of the person's first role, like the records of questions and answers.
func (w *Wedding) Attendees(dir Directory) map[*messaging.Row]bool {
	return w.checker().Attendees(w.directory(dir))
}

// MovedReadiness checks a wedding that is no longer upcoming, and lists it under its former date. It returns nil unless the wedding
// was to take place within some days, and somebody may not know that it has moved.
func (w *Wedding) MovedReadiness(dir Directory, stalled func(string) string, now time.Time, days int) *readiness.Readiness {
	return w.checker().MovedReadiness(w.directory(dir), stalled, now, days)
}
