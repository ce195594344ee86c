// Package erasure removes a couple's or a person's data from the log, and tracks the erased subjects, so that every
// node skips their deliveries in memory.
package erasure

import (
	"bytes"
	"cmp"
	"context"
	"regexp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
)

// Service erases data on request.
type Service struct {
	*deps.Common
	Erased       *List
	Privacy      *privacy.Service
	Suppressions *suppression.List
	Notify       func(ctx context.Context, wedding string) error // reports a completed erasure; wedding is empty for a person
	// Calendars queues the removal of a couple's entries from connected calendars, given the keys of their stored weddings.
	Calendars func(ctx context.Context, keys []string) error
}

// erasure is an erased couple or person. Their events from before the erasure are not delivered, even if an actor
// still has the deliveries in memory.
type erasure struct {
	eraseRequest
	who      *event.DataSubject
	custody  privacy.Custody
	concerns func(*event.Event) bool
	seqs     map[uint64]bool // sequence numbers of their events; a delivery of one of these is theirs, whatever its body
	ids      map[string]bool // the same events, by eventKey

	hasNotices bool // a wedding has published one of those events
}

// erasePasses limits the number of passes over the log. Several are needed because an event that is being routed
// during one pass shows up in the work queue only in the next.
const erasePasses = 5

// Erase selects the data to erase, either a wedding's or a person's.
type Erase struct {
	Wedding string
	Person  string // an email address or a phone number
	Country string // the ISO 3166 code for phone numbers without a country code
	// Agency limits the selection to what an agency holds. Without Wedding and Person, it selects all of that.
	Agency  string
	Records bool // also erase the records in the log, for nodes without ClickHouse
	Only    bool // count the data without erasing it
	// Found, if not nil, is called with each matching item. If Only is set, other people's data is left out. See eraser.Selection.
	Found func(kind string, data []byte)
	// Finish, if not nil, is called when only the stored weddings are left to erase. It erases the data in other stores.
	// If it fails, the weddings remain, so that the next attempt still finds a couple's other IDs.
	Finish func(context.Context) error
	// CountWeddings, if not nil, receives the numbers of removed and remaining weddings that mention the subject.
	CountWeddings func(removed, left int)
	// Subject, if not nil, is the result of weddings.Client.Subject for this selection. The stored weddings are then not all read again.
	Subject *privacy.Subject
}

// Erase removes the selected data, in passes until none is left, and returns the counts of removed and remaining items.
// The stored weddings go last, because they link a couple's IDs. Those that remain then send the changes that the erased deliveries had.
func (s *Service) Erase(ctx context.Context, what Erase) (removed, left eraser.Erased, err error) {
	lost := s.newLosses()
	removed, left, err = s.erase(ctx, what, lost)
	if what.Only || len(lost.byKey) == 0 {
		return removed, left, err
	}
	// This also follows a failure, because a repeat would no longer find the deliveries that are gone.
	return removed, left, cmp.Or(err, lost.report(context.WithoutCancel(ctx)))
}

func (s *Service) erase(ctx context.Context, what Erase, lost *losses) (removed, left eraser.Erased, err error) {
	subject := what.Subject
	if subject == nil {
		if subject, err = s.Privacy.Subject(ctx, what.Agency, what.Wedding, what.Person, what.Country); err != nil {
			return removed, left, err
		}
	}
	if !what.Only {
		if err := s.Privacy.AddTombstones(ctx, subject); err != nil {
			return removed, left, err
		}
	}
	all, err := s.prepare(ctx, subject, lost)
	if err != nil {
		return removed, left, err
	}
	if selection := all.selection(subject, what.Records); what.Only {
		selection.Found = export(subject, what.Found)
		left, err = s.Journal.Eraser.Erase(ctx, selection, true)
	} else {
		removed, left, err = s.eraseLog(ctx, all, selection, what.Wedding, lost)
		s.announceFinished(ctx, all[0])
	}
	if err == nil && !what.Only && all[0].who.Wedding == "" {
		err = s.Suppressions.Erase(ctx, all[0].who)
	}
	if err == nil && !what.Only && all[0].who.Wedding != "" {
		err = s.Calendars(ctx, subject.Keys)
	}
	if err == nil && what.Finish != nil {
		err = what.Finish(ctx)
	}
	if err == nil {
		err = s.eraseWeddings(ctx, subject, what)
	}
	if err != nil || what.Only || what.Wedding == "" {
		return removed, left, err
	}
	lateRemoved, lateLeft, err := s.eraseLateNotices(ctx, subject, all, what, lost)
	removed.Add(lateRemoved)
	left.Add(lateLeft)
	return removed, left, err
}

// erasures holds one erasure for each ID of a couple, or for each spelling of an address.
type erasures []erasure

// prepare finds the subject's events.
func (s *Service) prepare(ctx context.Context, subject *privacy.Subject, lost *losses) (all erasures, err error) {
	before := s.Now()
	for _, who := range subject.All {
		r := eraseRequest{Wedding: cmp.Or(who.Wedding, noWedding), Kind: who.Kind, Keys: subject.Keys, Person: who.Person, Agency: who.Agency, Before: before}
		all = append(all, s.erasureOf(r, who))
	}
	err = s.Journal.Eraser.EachEvent(ctx, func(ev *event.Event) {
		if ev.AcceptedAt.After(before) {
			return
		}
		implied := subject.InNotice(ev) || subject.InReply(ev)
		for i := range all {
			if e := &all[i]; implied || e.matchesEvent(ev) || e.inFailures(ev) {
				e.Events = append(e.Events, ev.Seq)
				e.seqs[ev.Seq], e.ids[eventKey(ev.Channel, ev.ID)] = true, true
				e.hasNotices = e.hasNotices || isNotice(ev)
				lost.noteEvent(ev)
			}
		}
	})
	return all, err
}

func (s *Service) eraseLog(
	ctx context.Context, all erasures, selection eraser.Selection, wedding string, lost *losses,
) (removed, left eraser.Erased, err error) {
	for _, e := range all {
		s.Erased.add(e)
		if err := s.announce(ctx, e); err != nil {
			return removed, left, err
		}
	}
	for range erasePasses {
		gone, err := s.erasePass(ctx, selection, lost)
		removed.Add(gone)
		if err != nil {
			return removed, left, err
		}
		if gone.Sum() == 0 {
			return removed, left, s.Notify(ctx, wedding)
		}
	}
	left, err = s.Journal.Eraser.Erase(ctx, selection, true)
	return removed, left, err
}

// erasePass erases the selected data from the log. It records each pending delivery as withdrawn before it is removed,
// because analytics would otherwise wait for its result.
func (s *Service) erasePass(ctx context.Context, selection eraser.Selection, lost *losses) (eraser.Erased, error) {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	selection.Found = func(kind string, data []byte) {
		var d event.Delivery
		if kind != "deliveries" || event.Decode(data, &d) != nil {
			return
		}
		lost.noteDelivery(&d)
		if selection.Record != nil { // the pending records are erased too
			return
		}
		r := &event.DeliveryRecord{ID: d.ID, Replay: d.Replay, Withdrawn: true}
		if err := s.Journal.Record(ctx, r.MessageID(), &event.Record{V: event.Version, Node: s.Node, Delivery: r}); err != nil {
			abort(err)
		}
	}
	gone, err := s.Journal.Eraser.Erase(ctx, selection, false)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return gone, err
}

// eraseWeddings erases and scrubs the stored weddings. It searches again afterwards, because a write may have been under way.
func (s *Service) eraseWeddings(ctx context.Context, subject *privacy.Subject, what Erase) error {
	found, err := s.Privacy.Search(ctx, subject)
	removed := 0
	for pass := 0; err == nil && !what.Only && pass < erasePasses; pass++ {
		if pass > 0 && len(found.Items) == 0 {
			break
		}
		if err = s.Privacy.Erase(ctx, found); err == nil {
			removed += len(found.Items)
			found, err = s.Privacy.Search(ctx, subject)
		}
	}
	if err != nil {
		return err
	}
	for _, item := range found.Items {
		if what.Only && what.Found != nil {
			what.Found("weddings", item)
		}
	}
	if what.CountWeddings != nil {
		what.CountWeddings(removed, len(found.Items))
	}
	return nil
}

func (s *Service) erasureOf(r eraseRequest, who *event.DataSubject) erasure {
	e := erasure{eraseRequest: r, who: who, concerns: s.Registry.Concerns(who), seqs: map[uint64]bool{}, ids: map[string]bool{}}
	e.custody = s.Privacy.CustodyOf(who.Agency)
	for _, seq := range r.Events {
		e.seqs[seq] = true
	}
	return e
}

func eventKey(channel, id string) string { return channel + "\x00" + id }

// selection returns the filters for the log.
func (all erasures) selection(subject *privacy.Subject, records bool) eraser.Selection {
	s := eraser.Selection{
		Event: func(ev *event.Event) bool {
			return slices.ContainsFunc(all, func(e erasure) bool {
				if ev.AcceptedAt.After(e.Before) {
					return false
				}
				return e.seqs[ev.Seq] || e.matchesEvent(ev) || subject.InNotice(ev)
			})
		},
		Delivery: func(d *event.Delivery) bool {
			return slices.ContainsFunc(all, func(e erasure) bool {
				return e.matchesDelivery(d) || !d.AcceptedAt.After(e.Before) && subject.InDigest(d)
			})
		},
	}
	s.Client = func(id string, at time.Time) bool {
		return s.Delivery(&event.Delivery{WeddingID: id, Channel: event.ProfileChannel(id), AcceptedAt: at})
	}
	if records {
		theirs := map[string]bool{} // IDs of the subject's deliveries, for matching the receipts that follow them
		s.Record = func(r *event.Record) bool {
			return slices.ContainsFunc(all, func(e erasure) bool {
				if d := r.Delivery; d != nil && e.matchesRecord(d) {
					theirs[d.ID] = true
					return true
				}
				return e.matchesConfirmation(r.Confirmation) || e.matchesReceipt(r.Receipt, theirs) || e.matchesAudit(r.Audit)
			})
		}
	}
	return s
}

func (e erasure) matchesEvent(ev *event.Event) bool {
	if !e.who.IsAgency() {
		return e.custody.HasEvent(ev) && e.concerns(ev)
	}
	// Reports of outages and failures quote owners and channels. The notices of erasures must still be delivered.
	isReport := ev.Source == event.SystemSource && ev.WeddingID == "" && event.AgencyIn(ev.Channel) == ""
	if ev.Channel == event.ErasedChannel {
		return false
	}
	return e.custody.HasEvent(ev) || isReport && e.who.InJSON(ev.Payload)
}

func (e erasure) matchesConfirmation(c *event.Confirmation) bool {
	if c == nil {
		return false
	}
	return e.who.IsAgency() && e.who.In(c.WeddingID) || slices.Contains(e.who.Answers(), c.WeddingID+"/"+c.Participant+c.Pseudonym)
}

// matchesReceipt reports whether a receipt belongs to one of the deliveries, or mentions the subject.
func (e erasure) matchesReceipt(r *event.Receipt, deliveries map[string]bool) bool {
	if r == nil {
		return false
	}
	return deliveries[r.DeliveryID] || e.custody.HasIntegration(r.Integration) && e.who.In(r.Detail)
}

func (e erasure) matchesAudit(a *event.Audit) bool {
	return a != nil && e.custody.HasOwner(a.Owner) && e.who.InAudit(a)
}

func (e erasure) matchesRecord(r *event.DeliveryRecord) bool {
	d := deliveryOf(r)
	theirs := func(wedding string) bool { return e.matchesDelivery(deliveryAbout(r, wedding)) }
	if e.matchesDelivery(d) || slices.ContainsFunc(r.OtherWeddings, theirs) {
		return true
	}
	quotes := func(a event.Attempt) bool { return e.who.In(a.Detail) || e.who.In(a.Destination) }
	mentioned := r.Message != nil && slices.ContainsFunc([]string{r.Message.To, r.Message.Subject, r.Message.Text}, e.who.In)
	named := e.who.In(r.Owner) || e.who.In(r.Publisher)
	inScope := !r.AcceptedAt.After(e.Before) && e.custody.HasDelivery(d)
	return inScope && (mentioned || named || slices.ContainsFunc(r.Attempts, quotes))
}

// deliveryOf returns the fields that identify a record's delivery.
func deliveryOf(r *event.DeliveryRecord) *event.Delivery {
	return &event.Delivery{
		Channel: r.Channel, EventID: r.EventID, WeddingID: r.WeddingID, AcceptedAt: r.AcceptedAt,
		Integration: r.Integration, Category: r.Category, Agency: r.Agency,
	}
}

// deliveryAbout returns the fields that identify the part of a record's delivery that is about one of its other weddings.
func deliveryAbout(r *event.DeliveryRecord, wedding string) *event.Delivery {
	d := deliveryOf(r)
	d.Channel, d.EventID, d.WeddingID = "", "", wedding
	return d
}

// matchesDelivery reports whether a delivery mentions the subject or carries one of their events, alone or in a digest.
func (e erasure) matchesDelivery(d *event.Delivery) bool {
	switch {
	case d.AcceptedAt.After(e.Before):
		return false
	case e.seqs[d.EventSeq], e.ids[eventKey(d.Channel, d.EventID)], slices.ContainsFunc(d.Digest, func(seq uint64) bool { return e.seqs[seq] }):
		return true
	case !e.custody.HasDelivery(d):
		return false
	case e.who.IsAgency():
		return d.Channel != event.CalendarsChannel // that delivery removes an erased wedding from a calendar
	}
	ev := &event.Event{Channel: d.Channel, WeddingID: d.WeddingID, Payload: d.Body}
	if e.Kind != event.BareID && event.ParseWeddingName(d.WeddingID).ID == e.who.Name {
		switch ev.Payload = nil; { // vendors' fields do not tell the kinds apart
		case d.Channel == event.ProfileChannel(d.WeddingID):
			ev.WeddingID = event.WeddingName{Kind: event.CoupleID, ID: e.who.Name}.String()
		case len(d.Contents) > 0 && slices.Contains(e.Keys, d.Contents[0].Wedding):
			return true
		case len(d.Contents) > 0: // the ID may have been another wedding's when the delivery was routed
			ev.WeddingID = ""
		}
	}
	return e.who.In(d.Recipient) || e.concerns(ev) || e.inUnreadWebhook(d)
}

// inUnreadWebhook reports whether a kept webhook whose wedding is unknown has the couple's ID, under any of the vendor's field names.
// A number counts only in a field whose name ends in "id". The quotes are escaped if the body is not valid JSON.
func (e erasure) inUnreadWebhook(d *event.Delivery) bool {
	if d.Kind != origin.KindIncoming || d.WeddingID != "" || e.who.Wedding == "" || !bytes.Contains(d.Body, []byte(e.who.Name)) {
		return false
	}
	quote := `"`
	if bytes.HasPrefix(d.Body, []byte(quote)) {
		quote = `\\"`
	}
	id := regexp.QuoteMeta(e.who.Name)
	return regexp.MustCompile(quote + id + quote + `|(?i:id)` + quote + `\s*:\s*` + id + `[\\",}\s]`).Match(d.Body)
}

// inFailures reports whether an event lists one of the subject's dead letters. Its weddingId may be a couple's number.
func (e erasure) inFailures(ev *event.Event) bool {
	var f event.Failures
	return ev.Type == event.DeliveriesFailed && event.Decode(ev.Payload, &f) == nil && slices.ContainsFunc(f.Deliveries, func(d event.FailedDelivery) bool {
		return e.matchesDelivery(&event.Delivery{Channel: d.Channel, EventID: d.EventID, WeddingID: d.WeddingID, AcceptedAt: ev.AcceptedAt})
	})
}
