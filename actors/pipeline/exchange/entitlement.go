package exchange

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Entitled reports whether an integration is known to have the right to a delivery. It uses only memory. If it reports
// false, Recheck must decide.
func (s *Service) Entitled(entry *registry.Entry, d *event.Delivery) bool {
	switch {
	case d.Profile != "":
		return submit.AdmitProfile(entry, d) == nil
	case predatesChat(entry, d):
		return false
	case origin.IsNotice(d) && keeper.IsPersonal(d.Medium()): // it needs no mapping, and the composer checks the participant
		return true
	}
	return s.Registry.Basis.Same(d, entry)
}

// predatesChat reports whether a delivery of facts to a chat was created for a system, by release 1.7 or before the body was changed.
func predatesChat(entry *registry.Entry, d *event.Delivery) bool {
	return entry.Integration.Chat && !d.Chat && len(d.Contents) > 0
}

// Recheck applies the current mappings, owners and agencies to a pending delivery. It returns a copy with its new basis, or
// else how the delivery ends. It can take some seconds. After an error, it must be repeated.
func (s *Service) Recheck(ctx context.Context, d *event.Delivery) (*event.Delivery, *compose.Ending, error) {
	ev, err := s.eventOf(ctx, d)
	if err != nil {
		return nil, nil, err
	}
	own := new(*d)
	if s.admit(own, ev) == nil {
		return own, nil, nil
	}
	// A refusal is final, so it must rest on neither an outdated view nor half of a change.
	if err := errors.Join(s.Registry.Basis.CatchUp(ctx, d), s.Weddings.AwaitAssignments(ctx)); err != nil {
		return nil, nil, err
	}
	refusal := s.admit(own, ev)
	if refusal != nil && refusal.Reason == routing.ReasonNoMapping {
		if err := s.Registry.Basis.AwaitReplacement(ctx, d); err != nil {
			return nil, nil, err
		}
		refusal = s.admit(own, ev)
	}
	switch {
	case refusal == nil:
		return own, nil, nil
	case d.Unencoded:
		return nil, compose.EndingOf(d, refusal), nil
	}
	return nil, &compose.Ending{Outcome: event.Skipped, Reason: refusal.Reason}, nil
}

// eventOf returns a delivery's event as the mappings have seen it, or a placeholder without an ID if it is not in the log.
func (s *Service) eventOf(ctx context.Context, d *event.Delivery) (*event.Event, error) {
	ev := &event.Event{Channel: d.Channel, Type: d.EventType, WeddingID: d.WeddingID}
	if d.Profile != "" {
		return ev, nil
	}
	stored, err := s.Journal.EventAt(ctx, d.EventSeq)
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return nil, err
	}
	if err == nil && stored.Channel == d.Channel && stored.Type == d.EventType {
		ev = new(*stored)
	}
	ev.RoutedAgency = d.Agency
	if origin.IsNotice(d) {
		ev.Channel, ev.Type = origin.Route(d)
		ev.Source, ev.Composed = "api", true
	}
	return ev, nil
}

// admit sets the basis of a delivery if its integration may receive it, and returns the refusal otherwise.
func (s *Service) admit(d *event.Delivery, ev *event.Event) *origin.RefusalError {
	entry, ok := s.Registry.Lookup(d.Integration)
	if !ok {
		return &origin.RefusalError{Reason: event.ReasonDeleted}
	}
	if d.Profile != "" {
		return submit.RefusalOf(submit.AdmitProfile(entry, d))
	}
	if predatesChat(entry, d) { // it becomes a pending message, so that a backlog arrives as its net result
		d.Chat, d.Unencoded = true, true
	}
	match, err := s.matchOf(entry, d, ev)
	if err == nil {
		s.Registry.Basis.Set(d, match)
	}
	// No mapping matches another owner's event, but the owner is the better reason.
	otherOwner := err != nil && s.Registry.NotFor(ev, &entry.Integration, d.Vars) != ""
	if otherOwner || origin.KindOf(d) != origin.KindRemoval && s.Registry.OtherAgency(ev, &entry.Integration) {
		return &origin.RefusalError{Reason: event.ReasonOther, Detail: "the event belongs to a different owner than the integration"}
	}
	return submit.RefusalOf(err)
}

// matchOf is like [submit.Admission.AdmitTo], but also takes a wedding's own messages to a system.
func (s *Service) matchOf(entry *registry.Entry, d *event.Delivery, ev *event.Event) (registry.Match, error) {
	switch {
	case !origin.IsNotice(d):
		return s.Admission.AdmitTo(entry, d, ev)
	case ev.Channel == d.Channel: // an earlier release has not noted its route
		return registry.Match{Entry: entry}, nil
	case origin.KindOf(d) != origin.KindRemoval:
		return s.Admission.AdmitTo(entry, &event.Delivery{Recipient: d.Recipient}, ev)
	case s.Registry.NotFor(ev, &entry.Integration, nil) != "":
		return registry.Match{}, &origin.RefusalError{Reason: event.ReasonOther}
	}
	return registry.Match{Entry: entry}, nil // a removal is still due after the mapping or the wedding has gone
}
