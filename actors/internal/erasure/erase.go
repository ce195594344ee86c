// Package erasure removes a couple's or a person's data from the log, and tracks the erased subjects, so that every
// node skips their deliveries in memory.
package erasure

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Service erases data on request.
type Service struct {
	*deps.Common
	Erased *List
	Notify func(ctx context.Context, wedding string) error // reports a completed erasure; wedding is empty for a person
}

// erasure is an erased couple or person. Their events from before the erasure are not delivered, even if an actor
// still has the deliveries in memory.
type erasure struct {
	eraseRequest
	who      *event.DataSubject
	concerns func(*event.Event) bool
	seqs     map[uint64]bool // sequence numbers of their events; a delivery of one of these is theirs, whatever its body
	ids      map[string]bool // the same events, by eventKey
}

// erasePasses limits the number of passes over the log. Several are needed because an event that is being routed
// during one pass shows up in the work queue only in the next.
const erasePasses = 5

// Erase has the same fields as actors.Erase, which documents them.
type Erase struct {
	Wedding string
	Person  string
	Records bool
	Only    bool
	Found   func(kind string, data []byte)
}

// Erase removes the selected data, in passes until none is left, and returns the counts of removed and remaining items.
func (s *Service) Erase(ctx context.Context, what Erase) (removed, left journal.Erased, err error) {
	request := eraseRequest{Wedding: what.Wedding, Person: what.Person, Before: s.Now()}
	if what.Person != "" {
		request.Wedding = "a person" // never a valid ID; nodes of the first release would match "" to all events without a wedding
	}
	e, err := s.erasureOf(request)
	if err != nil {
		return removed, left, err
	}
	err = s.Journal.EachEvent(ctx, func(ev *event.Event) {
		if !ev.AcceptedAt.After(e.Before) && e.concerns(ev) {
			e.Events = append(e.Events, ev.Seq)
			e.seqs[ev.Seq], e.ids[eventKey(ev.Channel, ev.ID)] = true, true
		}
	})
	if err != nil {
		return removed, left, err
	}
	selection := e.selection(what.Records)
	if selection.Found = what.Found; what.Only {
		left, err = s.Journal.Erase(ctx, selection, true)
		return removed, left, err
	}
	s.Erased.add(e)
	if err := s.announce(ctx, e); err != nil {
		return removed, left, err
	}
	for range erasePasses {
		gone, err := s.Journal.Erase(ctx, e.selection(what.Records), false)
		removed.Add(gone)
		if err != nil {
			return removed, left, err
		}
		if gone.Sum() == 0 {
			return removed, left, s.Notify(ctx, what.Wedding)
		}
	}
	left, err = s.Journal.Erase(ctx, e.selection(what.Records), true)
	return removed, left, err
}

func (s *Service) erasureOf(r eraseRequest) (erasure, error) {
	who, err := event.Couple(r.Wedding)
	if r.Person != "" {
		who, err = event.Person(r.Person)
	}
	if err != nil {
		return erasure{}, err
	}
	e := erasure{eraseRequest: r, who: who, concerns: s.Registry.Concerns(who), seqs: map[uint64]bool{}, ids: map[string]bool{}}
	for _, seq := range r.Events {
		e.seqs[seq] = true
	}
	return e, nil
}

func eventKey(channel, id string) string { return channel + "\x00" + id }

// selection returns the filters for one pass over the log.
func (e erasure) selection(records bool) journal.Selection {
	s := journal.Selection{
		Event: func(ev *event.Event) bool {
			return !ev.AcceptedAt.After(e.Before) && (e.seqs[ev.Seq] || e.concerns(ev))
		},
		Delivery: e.matchesDelivery,
		Client: func(id string, at time.Time) bool {
			return e.matchesDelivery(&event.Delivery{WeddingID: id, Channel: event.ProfileChannel(id), AcceptedAt: at})
		},
	}
	if records {
		theirs := map[string]bool{} // IDs of the subject's deliveries, for matching the receipts that follow them
		s.Record = func(r *event.Record) bool {
			if d := r.Delivery; d != nil && e.matchesRecord(d) {
				theirs[d.ID] = true
				return true
			}
			return r.Receipt != nil && (theirs[r.Receipt.DeliveryID] || e.who.In(r.Receipt.Detail)) || r.Audit != nil && e.who.InAudit(r.Audit)
		}
	}
	return s
}

// identityOf returns a delivery with only the fields of r that identify a data subject.
func identityOf(r *event.DeliveryRecord) *event.Delivery {
	return &event.Delivery{Channel: r.Channel, EventID: r.EventID, WeddingID: r.WeddingID, AcceptedAt: r.AcceptedAt}
}

func (e erasure) matchesRecord(r *event.DeliveryRecord) bool {
	return e.matchesDelivery(identityOf(r)) || !r.AcceptedAt.After(e.Before) && slices.ContainsFunc(r.Attempts, func(a event.Attempt) bool { return e.who.In(a.Detail) })
}

// matchesDelivery reports whether a delivery mentions the subject or carries one of their events, alone or in a digest.
func (e erasure) matchesDelivery(d *event.Delivery) bool {
	if d.AcceptedAt.After(e.Before) {
		return false
	}
	return e.seqs[d.EventSeq] || e.ids[eventKey(d.Channel, d.EventID)] || slices.ContainsFunc(d.Digest, func(seq uint64) bool { return e.seqs[seq] }) ||
		e.who.In(d.Recipient) || e.concerns(&event.Event{Channel: d.Channel, WeddingID: d.WeddingID, Payload: d.Body})
}
