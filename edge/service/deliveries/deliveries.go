package deliveries

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Filter selects finished deliveries. Empty fields match everything.
type Filter struct {
	Channel     string        `query:"channel" doc:"Filters by channel."`
	Integration string        `query:"integration" doc:"Filters by integration."`
	EventID     string        `query:"eventId" doc:"Filters by event id."`
	WeddingID   string        `query:"weddingId" doc:"Filters by any id of the wedding."`
	EventType   string        `query:"eventType" doc:"Filters by event type."`
	Vendor      string        `query:"vendor" doc:"Filters by vendor."`
	Category    string        `query:"category" doc:"Filters by vendor category."`
	Reason      string        `query:"reason" doc:"Filters by the reason for the outcome, such as http_422."`
	SlowerThan  string        `query:"slowerThan" doc:"Includes only deliveries with a latency above this duration, such as 5s."`
	Outcome     event.Outcome `query:"outcome" enum:"delivered,dead,skipped" doc:"Filters by outcome."`
	Agency      string        `query:"agency" doc:"Filters by agency."`
	Counted     bool          `query:"counted" doc:"Includes only the last outcome of each delivery that counts toward the objectives. since and until then apply to when a delivery was due."`
	visible.Parties
	op.Paging
}

// Ref names a delivery.
type Ref struct {
	ID string `path:"id" doc:"The delivery id: dlv_ followed by 32 hex digits."`
}

// Traced is a delivery with its outcomes, attempts and receipts.
type Traced struct {
	ID       string                  `json:"id"`
	Ends     []analytics.DeliveryRow `json:"ends" nullable:"false" doc:"The delivery's outcomes, latest replay first. Empty while the delivery is pending."`
	Detail   string                  `json:"detail,omitempty" doc:"Why the delivery was dead-lettered without an attempt, such as a missing field. It requires the scope for reading dead letters."`
	Waiting  *WaitingDelivery        `json:"waiting,omitempty" doc:"Set while the delivery is pending, as in the search for pending deliveries."`
	Attempts []analytics.AttemptRow  `json:"attempts" nullable:"false" doc:"The requests sent to the vendor, oldest first."`
	Receipts []analytics.ReceiptRow  `json:"receipts" nullable:"false" doc:"The statuses that the vendor reported for the message, in order and once each: sent, delivered, read or failed. Empty if the vendor reports none."`
	Messages []analytics.MessageRow  `json:"messages,omitempty" doc:"For a delivery to a person: the distinct texts that were sent, oldest first. Only a caller who may read their weddings gets them."`
}

func (svc *Service) findDeliveries(ctx context.Context, in *Filter) (*op.Page[analytics.DeliveryRow], error) {
	s, err := op.RequireAnalytics(svc.cfg.Analytics(), svc.cfg.AnalyticsStarts())
	span, invalid := in.Page(svc.cfg.Now())
	owner, publisher, refused := in.Resolve(ctx)
	if err := cmp.Or(refused, err, invalid); err != nil {
		return nil, err
	}
	q := analytics.DeliveryQuery{
		Owner: owner, Publisher: publisher,
		Channel: in.Channel, Integration: in.Integration, EventID: in.EventID, WeddingID: in.WeddingID, Outcome: in.Outcome,
		EventType: in.EventType, Vendor: in.Vendor, Category: in.Category, Reason: in.Reason, Agency: in.Agency, Counted: in.Counted, Page: span,
	}
	c := op.CallerOf(ctx)
	q.Aliases = slices.DeleteFunc(visible.WeddingIDs(svc.cfg.Weddings, c.Caller, in.WeddingID), func(id string) bool { return id == in.WeddingID })
	if !c.SomeChannels() {
		q.Among = visible.IntegrationIDs(svc.cfg.Registry, c)
	}
	if in.SlowerThan != "" {
		if q.SlowerThan, err = event.ParseSpan(in.SlowerThan); err != nil || q.SlowerThan <= 0 {
			return nil, problem.New(problem.FieldInvalid, "slowerThan %.60q must be a duration such as 5s", in.SlowerThan)
		}
	}
	rows, next, err := s.Deliveries(ctx, q)
	rows = slices.DeleteFunc(rows, func(r analytics.DeliveryRow) bool {
		return c.SomeChannels() && !c.Reaches(r.Channel) || svc.predatesOwner(c, r.Integration, r.RoutedAt)
	})
	hidePublishers(c, rows)
	return op.Listed(rows, next.String()), op.AnalyticsFailed(err)
}

// hidePublishers removes the publishers unless the caller may see them; see [visible.MaySeePublishers].
func hidePublishers(c op.Caller, rows []analytics.DeliveryRow) {
	if !c.Limited() {
		return
	}
	for i := range rows {
		rows[i].Publisher = ""
	}
}

func (svc *Service) getDelivery(ctx context.Context, in *Ref) (*Traced, error) {
	s, err := op.RequireAnalytics(svc.cfg.Analytics(), svc.cfg.AnalyticsStarts())
	if err != nil {
		return nil, err
	}
	out := Traced{ID: in.ID}
	if out.Ends, _, err = s.Deliveries(ctx, analytics.DeliveryQuery{ID: in.ID, Limit: model.MaxFound}); err != nil {
		return nil, op.AnalyticsFailed(err)
	}
	if out.Attempts, err = s.Attempts(ctx, in.ID); err != nil {
		return nil, op.AnalyticsFailed(err)
	}
	var integration, channel string // all rows of a delivery have the same values
	var began time.Time
	switch out.Waiting = svc.waitingWithID(ctx, in.ID); {
	case out.Waiting != nil:
		integration, channel, began = out.Waiting.Integration, out.Waiting.Channel, out.Waiting.AcceptedAt
	case len(out.Ends) > 0:
		integration, channel, began = out.Ends[0].Integration, out.Ends[0].Channel, out.Ends[len(out.Ends)-1].RoutedAt
	case len(out.Attempts) > 0:
		integration, began = out.Attempts[0].Integration, out.Attempts[0].StartedAt
	}
	found := out.Waiting != nil || len(out.Ends) > 0 || len(out.Attempts) > 0 // one to an unreachable supplier has no integration
	if !found || !visible.SeesDelivery(svc.cfg.Registry, op.CallerOf(ctx), integration, channel) || svc.predatesOwner(op.CallerOf(ctx), integration, began) {
		return nil, problem.New(problem.DeliveryUnknown, "delivery %.80q was not found; it may be too recent to have been recorded", in.ID)
	}
	hidePublishers(op.CallerOf(ctx), out.Ends)
	if out.Receipts, err = s.Receipts(ctx, in.ID); err != nil {
		return nil, op.AnalyticsFailed(err)
	}
	if out.Messages, err = s.Messages(ctx, in.ID); err != nil {
		return nil, op.AnalyticsFailed(err)
	}
	out.Messages = slices.DeleteFunc(out.Messages, func(m analytics.MessageRow) bool { return !svc.seesMessage(op.CallerOf(ctx), &m) })
	if len(out.Ends) > 0 && out.Ends[0].Outcome == event.Dead && out.Ends[0].Attempts == 0 {
		out.Detail = svc.failureDetail(ctx, op.CallerOf(ctx), integration, in.ID, out.Ends[0].FinishedAt)
	}
	out.Attempts = append([]analytics.AttemptRow{}, out.Attempts...)
	out.Receipts = append([]analytics.ReceiptRow{}, out.Receipts...)
	for i := range out.Attempts {
		svc.maskTexts(integration, &out.Attempts[i].Detail, &out.Attempts[i].Destination)
		if !svc.seesDestinations(op.CallerOf(ctx), integration) {
			out.Attempts[i].Destination = ""
		}
	}
	for i := range out.Receipts {
		svc.maskTexts(integration, &out.Receipts[i].Detail)
	}
	return &out, nil
}

// seesDestinations reports whether a caller who sees a delivery may know where it went. A key for some channels also sees the
// deliveries to integrations that it cannot read.
func (svc *Service) seesDestinations(c op.Caller, integration string) bool {
	return visible.Reachable(svc.cfg.Registry, c, integration)
}

// seesMessage reports whether a caller who sees a delivery may read its text. A key for some channels must see the whole
// wedding, because the message may have gone to someone who knows more.
func (svc *Service) seesMessage(c op.Caller, m *analytics.MessageRow) bool {
	hidden := func(id string) bool {
		e := visible.LookupWedding(svc.cfg.Weddings, c.Caller, id)
		if e == nil {
			return id != "" || !c.Reaches(m.Channel)
		}
		viewer, _ := visible.ViewerOf(c.Caller, e)
		return c.SomeChannels() && len(viewer) > 0
	}
	return visible.MayReadWeddings(c.Caller) && (!c.Limited() || !slices.ContainsFunc(m.Weddings, hidden))
}

const (
	// deadDisorder is how far the times of dead letters may be out of their order in the log.
	deadDisorder = 5 * time.Second
	// deadSearched is the number of dead letters near a given time that failureDetail reads.
	deadSearched = 1000
)

// failureDetail explains why a delivery was dead-lettered at the given time without an attempt. Only its dead letter
// has that text, so the result is "" if the letter is gone, cannot be read, or is hidden from the caller.
func (svc *Service) failureDetail(ctx context.Context, c op.Caller, integration, id string, died time.Time) string {
	if !c.Has(access.DeadRead) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, op.LogWait)
	defer cancel()
	read := func(after, limit int) []workqueue.StoredDeadLetter {
		letters, _ := svc.cfg.Log.DeadLetters(ctx, workqueue.DeadQuery{Integration: integration, After: uint64(after), Limit: limit})
		return letters
	}
	reached := func(after int) bool {
		next := read(after, 1)
		return len(next) == 0 || next[0].Letter.DiedAt.After(died.Add(-deadDisorder))
	}
	end := 0
	for !reached(end) {
		end = 16*end + 16
	}
	for _, stored := range read(sort.Search(end, reached), deadSearched) {
		if stored.Letter.Delivery.ID == id {
			detail := stored.Letter.Detail
			svc.maskTexts(integration, &detail)
			return detail
		}
	}
	return ""
}
