package integrations

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/service/mappings"
)

// deadCountTimeout limits the wait for a log that has no leader, because health reports matter most then.
const deadCountTimeout = time.Second

// assess completes health reports with their conditions, which the pages and the command show unchanged.
func (svc *Service) assess(ctx context.Context, all []event.Health) {
	svc.markUnmapped(all)
	counting, cancel := context.WithTimeout(ctx, deadCountTimeout)
	defer cancel()
	dead, _ := svc.cfg.Log.DeadCounts(counting) // the reports are useful without them
	for i := range all {
		h := &all[i]
		if e, ok := svc.cfg.Registry.Lookup(h.Integration); ok {
			h.DeadLetters = dead[h.Integration]
			h.Condition = conditionOf(e, h)
		}
	}
}

func conditionOf(e *registry.Entry, h *event.Health) event.Condition {
	_, invalid := e.Callable()
	switch {
	case invalid != nil && !e.Integration.Disabled:
		return event.ConditionIncomplete
	case h.State == event.Paused && h.Refused(e.Integration.Paused):
		return event.ConditionRefused
	case h.Reason == UnmappedReason:
		return event.ConditionUnmapped
	case h.Reason == TestFailedReason:
		return event.ConditionTestFailed
	case h.DeadLetters > 0 && (h.State == event.Healthy || h.State == event.Idle):
		return event.ConditionDeadLetters
	}
	return event.Condition(h.State)
}

// TestFailedReason is the reason in the health of an integration whose last test failed, while it makes no calls.
const TestFailedReason = "its last test failed"

// UnmappedReason is the reason in the health of a working integration that no mapping sends events to.
const UnmappedReason = "no mapping sends events to it"

// Feeds reports whether a mapping can send events to an integration.
func (svc *Service) Feeds(m *mappings.Mapping, in *Integration) bool {
	mapping, integration := m.Event(m.ID), in.event(in.ID)
	return svc.cfg.Mappings.Feeds(&mapping, &integration)
}

// markUnmapped sets UnmappedReason for the working integrations that no mapping feeds. An account needs no mapping,
// because other integrations send through it. It sets TestFailedReason for the others, as far as that applies.
func (svc *Service) markUnmapped(all []event.Health) {
	type target struct {
		integration string
		category    event.Category
	}
	mappings := svc.cfg.Registry.MappingsFor(lists.Map(all, func(h event.Health) string { return h.Integration }))
	byTarget := map[target][]*event.Mapping{}
	for i := range mappings {
		for _, t := range mappings[i].Targets {
			key := target{t.Integration, t.Category}
			byTarget[key] = append(byTarget[key], &mappings[i])
		}
	}
	for i := range all {
		h := &all[i]
		e, ok := svc.cfg.Registry.Lookup(h.Integration)
		if !ok || h.State != event.Healthy && h.State != event.Idle {
			continue
		}
		in := &e.Integration
		feeds := func(m *event.Mapping) bool { return svc.cfg.Mappings.Feeds(m, in) }
		if !slices.ContainsFunc(byTarget[target{integration: in.ID}], feeds) && !slices.ContainsFunc(byTarget[target{category: in.Category}], feeds) &&
			(!svc.cfg.Contacts.Shareable(in) || !svc.isAccount(in.ID)) {
			h.Reason = UnmappedReason
		} else if h.Attempts == 0 && slices.Contains(svc.cfg.Settings.Stored(event.AgencyOf(in.Owner)).FailedTests, in.ID) {
			h.Reason = TestFailedReason
		}
	}
}

// isAccount reports whether other integrations send through an integration, or the portal offers it for that.
func (svc *Service) isAccount(id string) bool {
	return slices.Contains(svc.cfg.Settings.Installation().Accounts, id) || svc.cfg.Registry.IsAccount(id)
}
