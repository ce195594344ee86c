package origin

import (
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// The results of ChangedBy. An edit from the outbox brings "outbox" in its intent.
const (
	ByAPI      = "api"
	ByPlanner  = "planner"
	ByAgency   = "agency"
	ByCouple   = "couple"
	BySupplier = "supplier"
	ByClient   = "client"
	ByVendor   = "vendor"
	ByWedsync  = "wedsync"
)

// ChangedBy returns the kind of sender of an event about a wedding, or "" if that is unknown. It reads only fields that the
// node has set, and never identifies the sender.
func ChangedBy(ev *event.Event) string {
	if by := ev.OwnIntent().ChangedBy; by != "" {
		return by
	}
	source, author := ev.Source, ev.Author
	if ev.Origin != nil {
		source, author = ev.Origin.Source, ev.Origin.Author
	}
	attributed := author != nil || ev.Origin != nil // otherwise any key may have sent it
	switch {
	case len(author) > 0:
		return kindOf(author)
	case source == "api" && attributed:
		return ByAPI
	case source == event.SystemSource:
		return ByWedsync
	case strings.HasPrefix(source, event.WebhookSource), strings.HasPrefix(source, event.IntegrationSource):
		return ByVendor
	}
	return ""
}

// kindOf returns the kind of an author. A supplier who adds a couple's variable remains a supplier.
func kindOf(author map[string]string) string {
	switch {
	case len(author) == 1 && author[event.AuthorChannel] != "":
		return ByClient
	case len(author) == 1 && author[event.AgencyVar] != "":
		return ByAgency
	}
	for name := range author {
		if !event.IsCoupleVar(name) {
			return BySupplier
		}
	}
	return ByCouple
}

// AsCorrection returns a copy of an event that counts as wedsync's own. A receiver that skips its own changes must not skip
// their correction.
func AsCorrection(ev event.Event) event.Event {
	intent := ev.OwnIntent()
	intent.ChangedBy = ByWedsync
	ev.Intent = &intent
	return ev
}
