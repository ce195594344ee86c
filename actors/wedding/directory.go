package wedding

import (
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Directory knows the current integrations and mappings.
type Directory interface {
	// Methods returns the ways in which mappings reach a participant, in order of preference.
	Methods(w *Wedding, p *team.Participant) []tracking.Method
	// Describe reports false for a deleted integration and for one that forwards to a channel.
	Describe(a tracking.Address) (tracking.Method, bool)
	// DescribeFor also takes into account who has unsubscribed from an agency.
	DescribeFor(agency string, a tracking.Address) (tracking.Method, bool)
	// Complete returns a participant with the name and the number to call that follow from the contact. methods are the
	// participant's. The result may be p.
	Complete(p *team.Participant, methods []tracking.Method) *team.Participant
	// Mapped reports whether any mapping may route a wedding to an integration.
	Mapped(w *Wedding, integration string) bool
	// MisleadingTwins returns the possible duplicates that have sent any of a wedding's participants away.
	MisleadingTwins(w *Wedding) []*Entry
}

// boundDirectory is a Directory as a wedding's parts see it.
type boundDirectory struct {
	w   *Wedding
	dir Directory
}

// Bind returns a directory in the form that the wedding's parts take. It returns nil if dir is nil.
func (w *Wedding) Bind(dir Directory) messaging.Directory {
	if dir == nil {
		return nil
	}
	return boundDirectory{w, dir}
}

func (b boundDirectory) Methods(p *team.Participant) []tracking.Method { return b.dir.Methods(b.w, p) }

func (b boundDirectory) Describe(a tracking.Address) (tracking.Method, bool) {
	return b.dir.DescribeFor(b.w.Agency, a)
}

func (b boundDirectory) Exists(a tracking.Address) bool {
	_, ok := b.dir.Describe(a)
	return ok
}

func (b boundDirectory) Complete(p *team.Participant, methods []tracking.Method) *team.Participant {
	return b.dir.Complete(p, methods)
}

func (b boundDirectory) Mapped(integration string) bool { return b.dir.Mapped(b.w, integration) }

func (b boundDirectory) PossibleDuplicates() []messaging.PossibleDuplicate {
	return collect.Map(b.dir.MisleadingTwins(b.w), func(e *Entry) messaging.PossibleDuplicate {
		return messaging.PossibleDuplicate{ID: e.ID, Postponed: e.Postponed, SentAway: e.SentAway}
	})
}
