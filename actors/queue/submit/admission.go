package submit

import (
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// Errors for a stored event that is not sent. Package actors exports and documents them.
var (
	ErrPassedOver = errors.New("actors: the integration cannot receive this event")
	ErrSuperseded = errors.New("actors: the recipient already has newer values of everything in the delivery")
)

// Admission checks stored events against the current mappings. Its methods may be called concurrently.
type Admission struct {
	*deps.Common
}

// Admit decides whether an integration may receive a stored event now. Every path that turns a stored event into a
// delivery calls it for each event, because the event may have been selected by outside data, and because the
// owner and the mappings may have changed since it was routed.
//
// It applies the checks of routing, and returns one match for each recipient or an *origin.RefusalError. If
// unmapped is true, the event needs no mapping, and the last match is the one without a mapping.
func (a *Admission) Admit(entry *registry.Entry, ev *event.Event, unmapped bool) ([]registry.Match, error) {
	matches, conditionFalse := a.Registry.Explain(ev)
	if ev.ID == "" { // a placeholder for an expired event has no payload, so conditions cannot be evaluated
		matches = append(matches, conditionFalse...)
	}
	if ev.Composed && isKeptTrue(entry) { // its wedding has applied the filters
		matches = append(matches, a.Registry.Following(ev)...)
	}
	matches = slices.DeleteFunc(matches, func(m registry.Match) bool { return m.Entry.Integration.ID != entry.Integration.ID })
	if unmapped {
		matches = append(matches, registry.Match{Entry: entry})
	}
	refusal := &origin.RefusalError{Reason: routing.ReasonNoMapping, Detail: "no mapping routes the event to the integration"}
	matches = slices.DeleteFunc(matches, func(m registry.Match) bool {
		reason := a.Router.PassOver(m, ev)
		if reason == "" && m.Mapping != "" && a.Registry.OtherWedding(ev, &entry.Integration, m.Vars) {
			reason = event.ReasonOther
		}
		if reason != "" {
			refusal.Reason, refusal.Detail = reason, "routing skips the event for the integration"
		}
		return reason != ""
	})
	if len(matches) == 0 {
		return nil, refusal
	}
	return matches, nil
}

// isKeptTrue reports whether an integration reaches people or keeps records; see [registry.Registry.Following].
func isKeptTrue(entry *registry.Entry) bool {
	conn, _ := entry.Connection() // nil if it is misconfigured
	return contract.FormatOf(conn) != nil || contract.ReachOf(entry.Integration.Medium()).Personal()
}

// AdmitTo decides whether the recipient of d may receive a stored event now, and returns that recipient's match.
func (a *Admission) AdmitTo(entry *registry.Entry, d *event.Delivery, ev *event.Event) (registry.Match, error) {
	matches, err := a.Admit(entry, ev, origin.Unmapped(d))
	if err != nil {
		return registry.Match{}, err
	}
	at := slices.IndexFunc(matches, func(m registry.Match) bool { return m.Recipient == d.Recipient })
	if at < 0 && (origin.Unmapped(d) || slices.Contains(DefaultRecipients(entry), d.Recipient)) { // d was split off a delivery to all default recipients
		at = slices.IndexFunc(matches, func(m registry.Match) bool { return m.Recipient == "" })
	}
	if at < 0 {
		return registry.Match{}, &origin.RefusalError{Reason: routing.ReasonNoMapping, Detail: "no mapping routes the event to the delivery's recipient"}
	}
	return matches[at], nil
}

// AdmitProfile returns an *origin.RefusalError if a client profile was synced for another owner than the integration has.
// A profile has no event, and its variables are that owner.
func AdmitProfile(entry *registry.Entry, d *event.Delivery) error {
	for name, was := range d.Vars {
		if own := entry.Integration.Owner[name]; own != "" && own != was {
			return &origin.RefusalError{Reason: event.ReasonOther, Detail: "the profile was synced for a different owner"}
		}
	}
	return nil
}

// DefaultRecipients returns the recipients that the integration's settings list, if its vendor allows several.
func DefaultRecipients(entry *registry.Entry) []string {
	conn, _ := entry.Connection() // a misconfigured integration has no recipients
	if several, ok := conn.(contract.Multicaster); ok {
		return several.Recipients()
	}
	return nil
}

// RefusalOf returns the refusal in err, or nil if there is none.
func RefusalOf(err error) *origin.RefusalError {
	refusal, _ := errors.AsType[*origin.RefusalError](err)
	return refusal
}
