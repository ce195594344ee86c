package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// WaitingSought is the filter for [Local.FindWaiting]. Empty fields match everything.
type WaitingSought struct {
	Wedding     string `query:"wedding" doc:"Filters by any id of the wedding, or by part of the couple's name."`
	Integration string `query:"integration" doc:"Filters by integration."`
	Vendor      string `query:"vendor" doc:"Filters by vendor."`
	EventID     string `query:"eventId" doc:"Filters by event id."`
	EventType   string `query:"eventType" doc:"Filters by event type."`
	Channel     string `query:"channel" doc:"Filters by channel."`
	Paging
}

// waitingDelivery is a pending delivery.
type waitingDelivery struct {
	ID          string    `json:"id"`
	Integration string    `json:"integration"`
	Vendor      string    `json:"vendor"`
	EventID     string    `json:"eventId"`
	EventSeq    uint64    `json:"eventSeq"`
	EventType   string    `json:"eventType"`
	Channel     string    `json:"channel"`
	AcceptedAt  time.Time `json:"acceptedAt"`
	HeldUntil   time.Time `json:"heldUntil,omitzero" doc:"The delivery is held until this time because of quiet hours or a digest."`
	WeddingID   string    `json:"weddingId,omitempty"`
	Couple      string    `json:"couple,omitempty" doc:"The couple's name. Included only if the API key can read the wedding."`
	WeddingDay  string    `json:"weddingDay,omitempty" doc:"The wedding's start: a date, or a time with its UTC offset."`

	Hold *event.Hold `json:"hold,omitempty" doc:"Why the delivery waits. It is omitted while an attempt is under way."`

	seq       uint64 // position in the work queue
	recipient string
}

func newWaitingDelivery(p *incidents.Pending) waitingDelivery {
	return waitingDelivery{
		ID: p.ID, Integration: p.Integration, Vendor: p.Vendor, EventID: p.EventID, EventSeq: p.EventSeq, EventType: p.EventType, Channel: p.Channel,
		AcceptedAt: p.AcceptedAt, HeldUntil: p.NotBefore, WeddingID: p.WeddingID, seq: p.Seq, recipient: p.Recipient,
	}
}

func (a *API) routeWaiting(r router) {
	handle(r, "find-waiting", "GET /api/deliveries/waiting", a.findWaiting, needs(access.DeliveriesRead),
		"Search pending deliveries, oldest first",
		details("Searches the 10,000 oldest pending deliveries, and omits those pending for less than a second. The data may be a few seconds old."))
	handle(r, "give-up-delivery", "POST /api/deliveries/{id}/give-up", a.giveUp, needs(access.DeadReplay),
		"Make a pending delivery a dead letter", responds(http.StatusAccepted),
		details("The deliveries behind it are then sent. The dead letter has the reason given_up, and can be replayed."))
}

func (a *API) seesPending(c caller, p *incidents.Pending) bool {
	return a.sees(c, p.Integration, p.Channel) && !a.predatesOwner(c, p.Integration, p.AcceptedAt)
}

func (a *API) giveUp(ctx context.Context, in *deliveryInput) (_ *struct{}, err error) {
	var owner map[string]string
	defer func() { a.audit(ctx, owner, "delivery.give_up", in.ID, "", err) }()
	all, err := a.cfg.Incidents.Pending(ctx)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(all, func(p incidents.Pending) bool { return p.ID == in.ID })
	if at < 0 || !a.seesPending(callerOf(ctx), &all[at]) {
		return nil, problem.New(problem.DeliveryUnknown, "delivery %.80q is not among the pending deliveries; it may have finished, or be only seconds old", in.ID)
	}
	id := all[at].Integration
	owner = a.ownerOf(ctx, id)
	err = a.cfg.Engine.GiveUp(ctx, id, in.ID)
	if errors.Is(err, delivery.ErrCannotGiveUp) {
		return nil, problem.New(problem.GiveUpImpossible, "%v", err)
	}
	return nil, notFoundAsProblem(err, id)
}

func (a *API) findWaiting(ctx context.Context, in *WaitingSought) (*body[page[waitingDelivery]], error) {
	span, err := a.pageOf(in.Paging)
	if err != nil {
		return nil, err
	}
	all, err := a.cfg.Incidents.Pending(ctx)
	if err != nil {
		return nil, err
	}
	c, out := callerOf(ctx), page[waitingDelivery]{Items: []waitingDelivery{}}
	ids := a.weddingIDs(c.Caller, in.Wedding)
	viewer := weddingViewer(c.Caller)
	for i := range all {
		p := &all[i]
		d := newWaitingDelivery(p)
		tooNew := !span.Until.IsZero() && !d.AcceptedAt.Before(span.Until)
		if !d.isAfter(span.After) || !a.seesPending(c, p) {
			continue
		}
		if d.AcceptedAt.Before(span.Since) || tooNew {
			continue
		}
		if e := a.cfg.Incidents.WeddingOf(viewer, p); e != nil && mayReadWeddings(c.Caller) {
			d.Couple, d.WeddingDay = e.Couple, e.Start
		}
		if !in.selects(&d, ids) {
			continue
		}
		if len(out.Items) == in.Limit {
			out.Next = out.Items[len(out.Items)-1].cursor().String()
			break
		}
		out.Items = append(out.Items, d)
	}
	a.addHolds(ctx, out.Items)
	return &body[page[waitingDelivery]]{out}, nil
}

// waitingWithID returns a delivery if it is among the oldest pending ones, and otherwise nil.
func (a *API) waitingWithID(ctx context.Context, id string) *waitingDelivery {
	all, _ := a.cfg.Incidents.Pending(ctx) // its attempts can be shown without the log
	at := slices.IndexFunc(all, func(p incidents.Pending) bool { return p.ID == id })
	if at < 0 {
		return nil
	}
	one := []waitingDelivery{newWaitingDelivery(&all[at])}
	a.addHolds(ctx, one)
	return &one[0]
}

// explainer is an Engine that can say why deliveries wait.
type explainer interface {
	Explain(ctx context.Context, deliveries []*status.Progress)
}

func (a *API) addHolds(ctx context.Context, all []waitingDelivery) {
	engine, ok := a.cfg.Engine.(explainer)
	if !ok {
		return
	}
	asked := lists.Map(all, func(d waitingDelivery) *status.Progress {
		return &status.Progress{ID: d.ID, Integration: d.Integration, NextAttempt: d.HeldUntil}
	})
	engine.Explain(ctx, asked)
	for i := range all {
		d := &all[i]
		if d.Hold = asked[i].Hold.From(d.AcceptedAt); d.Hold != nil {
			a.maskTexts(d.Integration, &d.Hold.Detail)
		}
	}
}

func (d *waitingDelivery) cursor() analytics.Cursor {
	return analytics.Cursor{At: d.AcceptedAt.UnixMicro(), Seq: d.seq}
}

func (d *waitingDelivery) isAfter(c analytics.Cursor) bool {
	own := d.cursor()
	return own.At > c.At || own.At == c.At && own.Seq > c.Seq
}

// selects reports whether a delivery matches the filters. ids identify the wedding that the filter names.
func (in *WaitingSought) selects(d *waitingDelivery, ids []string) bool {
	for _, f := range [][2]string{
		{in.Integration, d.Integration}, {in.Vendor, d.Vendor}, {in.EventID, d.EventID}, {in.EventType, d.EventType}, {in.Channel, d.Channel},
	} {
		if f[0] != "" && f[0] != f[1] {
			return false
		}
	}
	return in.Wedding == "" || slices.Contains(ids, d.WeddingID) || isNamed(d.Couple, in.Wedding)
}

// integrationOwner returns the owner of an integration, or nil if there is none.
func (a *API) integrationOwner(id string) facts.Owner {
	if e, ok := a.cfg.Integrations.Lookup(id); ok {
		return e.Integration.Principal()
	}
	return nil
}

// Waits is a pending delivery.
type Waits = waitingDelivery

// FindWaiting returns a page of pending deliveries and the cursor of the next page (find-waiting).
func (l Local) FindWaiting(ctx context.Context, what WaitingSought) ([]Waits, string, error) {
	return paged(call(ctx, l, "find-waiting", l.api.findWaiting, &what))
}

// GiveUp makes a pending delivery a dead letter (give-up-delivery).
func (l Local) GiveUp(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "give-up-delivery", l.api.giveUp, &deliveryInput{id}))
}

// HoldsOf returns, by address, why a wedding's oldest pending delivery waits (get-wedding). An address without a To stands for all of
// its integration's recipients. A hold has no texts, because those may quote a vendor. The caller must have read the wedding.
func (l Local) HoldsOf(ctx context.Context, weddingID string) (map[tracking.Address]*event.Hold, error) {
	return run(ctx, l, "get-wedding", func(ctx context.Context) (map[tracking.Address]*event.Hold, error) {
		all, err := l.api.cfg.Incidents.Pending(ctx)
		viewer := weddingViewer(callerOf(ctx).Caller)
		var own []waitingDelivery
		for i := range all {
			if p := &all[i]; p.WeddingID == weddingID && l.api.cfg.Incidents.WeddingOf(viewer, p) != nil {
				own = append(own, newWaitingDelivery(p))
			}
		}
		l.api.addHolds(ctx, own)
		holds := map[tracking.Address]*event.Hold{}
		for _, d := range slices.Backward(own) {
			if h := d.Hold; h != nil {
				holds[tracking.Address{Integration: d.Integration, To: d.recipient}] = &event.Hold{Reason: h.Reason, Of: h.Of, Since: h.Since, Until: h.Until}
			}
		}
		return holds, err
	})
}
