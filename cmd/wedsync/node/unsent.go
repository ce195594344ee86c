package node

import (
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/cluster/journal"
)

// unsent finds the messages that a supplier has yet to get.
type unsent struct {
	journal *journal.Journal
	system  *actors.System
}

// hasMessages reports whether a wedding or an integration has yet to send a message to one of a supplier's addresses.
func (u unsent) hasMessages(ctx context.Context, supplier string) (bool, error) {
	owner, weddings := facts.Owner{facts.SupplierVar: supplier}, u.system.Weddings()
	var integrations []string
	for _, a := range u.system.Contacts().Of(contacts.Editor{}, owner).Addresses {
		integrations = append(integrations, a.Integration)
	}
	entries, err := weddings.Find(ctx, wedding.Query{Match: func(e *wedding.Entry) bool { return e.Due != 0 && e.HasHad(owner) }})
	if err != nil || len(integrations) == 0 {
		return false, err
	}
	isHers := func(notice messaging.Notice) bool { return slices.Contains(integrations, notice.To.Integration) }
	for _, e := range entries {
		switch w, err := weddings.Get(ctx, e.Key); {
		case errors.Is(err, facts.ErrNotFound):
		case err != nil:
			return false, err
		case slices.ContainsFunc(w.Notices, isHers):
			return true, nil
		}
	}
	if waiting, err := u.awaitsReview(ctx, owner, integrations); waiting || err != nil {
		return waiting, err
	}
	return slices.ContainsFunc(u.system.HealthsOf(ctx, integrations), func(h event.Health) bool {
		return h.Queued+h.Scheduled > 0 || h.InFlight > 0 || h.State == event.Unknown
	}), nil
}

// awaitsReview reports whether a delivery to any of some integrations waits for the review of one of a supplier's weddings.
func (u unsent) awaitsReview(ctx context.Context, supplier facts.Owner, integrations []string) (bool, error) {
	queue := u.journal.Work.ReviewQueue()
	counts, err := queue.Counts(ctx)
	if len(counts) == 0 {
		return false, err
	}
	waits := func(e *wedding.Entry) bool { return e.HasHad(supplier) && counts[queue.Group(e.Key)] > 0 }
	entries, err := u.system.Weddings().Find(ctx, wedding.Query{Match: waits})
	for _, e := range entries {
		waiting, err := queue.Read(ctx, queue.Group(e.Key))
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(waiting, func(p event.QueueEntry) bool { return slices.Contains(integrations, p.Delivery.Integration) }) {
			return true, nil
		}
	}
	return false, err
}
