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
}

// Describe returns the method at an address, taking into account who has unsubscribed from the wedding's agency. It reports false for
// a deleted integration, and for one that forwards to a channel.
func (w *Wedding) Describe(dir Directory, a tracking.Address) (tracking.Method, bool) {
	if d, ok := dir.(interface {
		DescribeFor(agency string, a tracking.Address) (tracking.Method, bool)
	}); ok {
		return d.DescribeFor(w.Agency, a)
	}
	return dir.Describe(a)
}

// completer is implemented by a Directory that knows the participants' contacts.
type completer interface {
	// Complete returns a participant with the name and the number to call that follow from the contact.
	Complete(p *team.Participant, methods []tracking.Method) *team.Participant
}

// Completed returns a participant as the planner should see it. methods are the participant's. The result may be p.
func Completed(dir Directory, p *team.Participant, methods []tracking.Method) *team.Participant {
	if c, ok := dir.(completer); ok {
		return c.Complete(p, methods)
	}
	return p
}

// duplicateFinder is implemented by a Directory that knows the other weddings.
type duplicateFinder interface {
	// MisleadingTwins returns the possible duplicates that have sent any of its participants away.
	MisleadingTwins(w *Wedding) []*Entry
}

// boundDirectory is a Directory as a wedding's parts see it. Directory is released and cannot grow, so its further methods are optional.
type boundDirectory struct {
	w   *Wedding
	dir Directory
}

// Bind binds a directory to the wedding. It returns nil if dir is nil.
func (w *Wedding) Bind(dir Directory) messaging.Directory {
	if dir == nil {
		return nil
	}
	return boundDirectory{w, dir}
}

func (b boundDirectory) Methods(p *team.Participant) []tracking.Method { return b.dir.Methods(b.w, p) }

func (b boundDirectory) Describe(a tracking.Address) (tracking.Method, bool) {
	return b.w.Describe(b.dir, a)
}

func (b boundDirectory) Exists(a tracking.Address) bool {
	_, ok := b.dir.Describe(a)
	return ok
}

func (b boundDirectory) Complete(p *team.Participant, methods []tracking.Method) *team.Participant {
	return Completed(b.dir, p, methods)
}

func (b boundDirectory) Mapped(integration string) bool {
	mappings, ok := b.dir.(interface{ Mapped(*Wedding, string) bool })
	return !ok || mappings.Mapped(b.w, integration)
}

func (b boundDirectory) PossibleDuplicates() []messaging.PossibleDuplicate {
	finder, ok := b.dir.(duplicateFinder)
	if !ok {
		return nil
	}
	return collect.Map(finder.MisleadingTwins(b.w), func(e *Entry) messaging.PossibleDuplicate {
		return messaging.PossibleDuplicate{ID: e.ID, Postponed: e.Postponed, SentAway: e.SentAway}
	})
}
