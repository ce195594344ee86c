package api

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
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

	seq uint64 // position in the work queue
}

func (a *API) routeWaiting(r router) {
	handle(r, "find-waiting", "GET /api/deliveries/waiting", a.findWaiting, needs(access.DeliveriesRead),
		"Search pending deliveries, oldest first",
		details("Searches the 10,000 oldest pending deliveries, and omits those pending for less than a second. The data may be a few seconds old."))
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
		d := waitingDelivery{
			ID: p.ID, Integration: p.Integration, Vendor: p.Vendor, EventID: p.EventID, EventSeq: p.EventSeq, EventType: p.EventType, Channel: p.Channel,
			AcceptedAt: p.AcceptedAt, HeldUntil: p.HeldUntil, WeddingID: p.WeddingID, seq: p.Seq,
		}
		tooNew := !span.Until.IsZero() && !d.AcceptedAt.Before(span.Until)
		if !d.isAfter(span.After) || !a.sees(c, d.Integration, d.Channel) {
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
	return &body[page[waitingDelivery]]{out}, nil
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
func (a *API) integrationOwner(id string) wedding.Owner {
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
