package actors

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// admit decides whether an integration may receive a stored event now. Every path that turns a stored event into a
// delivery calls it for each event, because the event may have been selected by outside data, and because the
// owner and the mappings may have changed since it was routed.
//
// It applies the checks of routing, and returns one match for each recipient or an *origin.RefusalError. If
// unmapped is true, the event needs no mapping, and the last match is the one without a mapping.
func (s *System) admit(entry *registry.Entry, ev *event.Event, unmapped bool) ([]registry.Match, error) {
	matches, conditionFalse := s.cfg.Registry.Explain(ev)
	if ev.ID == "" { // a placeholder for an expired event has no payload, so conditions cannot be evaluated
		matches = append(matches, conditionFalse...)
	}
	matches = slices.DeleteFunc(matches, func(m registry.Match) bool { return m.Entry.Integration.ID != entry.Integration.ID })
	if unmapped {
		matches = append(matches, registry.Match{Entry: entry})
	}
	refusal := &origin.RefusalError{Reason: ReasonNoMapping, Detail: "no mapping routes the event to the integration"}
	matches = slices.DeleteFunc(matches, func(m registry.Match) bool {
		reason := s.router.PassOver(m, ev)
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

// admitTo is like admit, for the recipient of d.
func (s *System) admitTo(entry *registry.Entry, d *event.Delivery, ev *event.Event) (registry.Match, error) {
	matches, err := s.admit(entry, ev, origin.Unmapped(d))
	if err != nil {
		return registry.Match{}, err
	}
	at := slices.IndexFunc(matches, func(m registry.Match) bool { return m.Recipient == d.Recipient })
	if at < 0 && isDefaultRecipient(entry, d.Recipient) { // d was split off a delivery to all default recipients
		at = slices.IndexFunc(matches, func(m registry.Match) bool { return m.Recipient == "" })
	}
	if at < 0 {
		return registry.Match{}, &origin.RefusalError{Reason: ReasonNoMapping, Detail: "no mapping routes the event to the delivery's recipient"}
	}
	return matches[at], nil
}

// isDefaultRecipient reports whether the integration's settings list the recipient.
func isDefaultRecipient(entry *registry.Entry, recipient string) bool {
	conn, _ := entry.Connection() // a misconfigured integration has no recipients
	several, ok := conn.(adapter.Multicaster)
	return ok && slices.Contains(several.Recipients(), recipient)
}

// refusalOf returns the refusal in err, or nil if there is none.
func refusalOf(err error) *origin.RefusalError {
	refusal, _ := errors.AsType[*origin.RefusalError](err)
	return refusal
}

// encodeStored builds the body of d from its event ev, with the current mappings. It returns an
// *origin.RefusalError if the recipient must not receive ev. A digest leaves out its other events that are refused.
// If some of them have expired and none is refused, the digest keeps the body that it has.
func (s *System) encodeStored(ctx context.Context, entry *registry.Entry, d *event.Delivery, ev *event.Event) (json.RawMessage, error) {
	match, err := s.admitTo(entry, d, ev)
	if err != nil {
		return nil, err
	}
	var parts []digestPart
	expired, refused := false, false
	for _, seq := range slices.Compact(slices.Sorted(slices.Values(d.Digest))) {
		if seq == d.EventSeq {
			continue
		}
		part, err := s.readPart(ctx, entry, d, seq)
		switch {
		case errors.Is(err, journal.ErrNotFound):
			expired = true
		case refusalOf(err) != nil:
			refused = true
		case err != nil:
			return nil, err
		default:
			parts = append(parts, part)
		}
	}
	encoded := len(d.Body) > 0 && string(d.Body) != "null"
	switch {
	case encoded && !refused && (expired || ev.ID == ""):
		return d.Body, nil
	case ev.ID == "":
		return nil, &origin.RefusalError{Reason: event.ReasonEncode, Detail: "the event is no longer in the log, so the body cannot be built again"}
	}
	return encodeDigest(entry, append(parts, digestPart{ev, match}))
}
