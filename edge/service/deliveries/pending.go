package deliveries

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// WaitingFilter selects pending deliveries. Empty fields match everything.
type WaitingFilter struct {
	Wedding     string `query:"wedding" doc:"Filters by any id of the wedding, or by part of the couple's name."`
	Integration string `query:"integration" doc:"Filters by integration."`
	Vendor      string `query:"vendor" doc:"Filters by vendor."`
	EventID     string `query:"eventId" doc:"Filters by event id."`
	EventType   string `query:"eventType" doc:"Filters by event type."`
	Channel     string `query:"channel" doc:"Filters by channel."`
	visible.Parties
	op.Paging
}

// WaitingDelivery is a pending delivery.
type WaitingDelivery struct {
	ID          string    `json:"id"`
	Integration string    `json:"integration"`
	Vendor      string    `json:"vendor"`
	EventID     string    `json:"eventId"`
	EventSeq    uint64    `json:"eventSeq"`
	EventType   string    `json:"eventType"`
	Channel     string    `json:"channel"`
	Owner       string    `json:"owner,omitempty" doc:"The supplier, couple or agency that the integration belongs to, such as supplierId=42."`
	Publisher   string    `json:"publisher,omitempty" doc:"Who published the event, such as key:billing. Only an API key with access to all owners gets it."`
	AcceptedAt  time.Time `json:"acceptedAt"`
	HeldUntil   time.Time `json:"heldUntil,omitzero" doc:"The delivery is held until this time because of quiet hours or a digest."`
	WeddingID   string    `json:"weddingId,omitempty"`
	Couple      string    `json:"couple,omitempty" doc:"The couple's name. Included only if the API key can read the wedding."`
	WeddingDay  string    `json:"weddingDay,omitempty" doc:"The wedding's start: a date, or a time with its UTC offset."`

	Hold    *event.Hold `json:"hold,omitempty" doc:"Why the delivery waits. It is omitted while an attempt is under way."`
	Calling bool        `json:"-"` // an attempt is under way

	seq       uint64 // position in the work queue
	recipient string
}

// waitingDelivery returns a pending delivery as the caller may see it.
func (svc *Service) waitingDelivery(c op.Caller, p *incidents.Pending) WaitingDelivery {
	d := WaitingDelivery{
		ID: p.ID, Integration: p.Integration, Vendor: p.Vendor, EventID: p.EventID, EventSeq: p.EventSeq, EventType: p.EventType, Channel: p.Channel,
		AcceptedAt: p.AcceptedAt, HeldUntil: p.NotBefore, WeddingID: p.WeddingID, seq: p.Seq, recipient: p.Recipient, Owner: p.Owner,
	}
	if d.Owner == "" { // an earlier release may have stored it
		if e, ok := svc.cfg.Registry.Lookup(p.Integration); ok {
			d.Owner = e.Integration.Party()
		}
	}
	if !c.Limited() {
		d.Publisher = p.Publisher
	}
	return d
}

func (svc *Service) seesPending(c op.Caller, p *incidents.Pending) bool {
	return visible.SeesDelivery(svc.cfg.Registry, c, p.Integration, p.Channel) && !svc.predatesOwner(c, p.Integration, p.AcceptedAt)
}

func (svc *Service) giveUp(ctx context.Context, in *Ref) (err error) {
	var owner map[string]string
	defer func() { svc.cfg.Audit.Record(ctx, owner, "delivery.give_up", in.ID, "", err) }()
	all, err := svc.cfg.Incidents.Pending(ctx)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(all, func(p incidents.Pending) bool { return p.ID == in.ID })
	if at < 0 || !svc.seesPending(op.CallerOf(ctx), &all[at]) {
		return problem.New(problem.DeliveryUnknown, "delivery %.80q is not among the pending deliveries; it may have finished, or be only seconds old", in.ID)
	}
	id := all[at].Integration
	owner = visible.OwnerOf(ctx, svc.cfg.Registry, id)
	err = svc.cfg.Engine.GiveUp(ctx, id, in.ID)
	if errors.Is(err, delivery.ErrCannotGiveUp) {
		return problem.New(problem.GiveUpImpossible, "%v", err)
	}
	return visible.NotFoundAsProblem(err, id)
}

func (svc *Service) findWaiting(ctx context.Context, in *WaitingFilter) (*op.Page[WaitingDelivery], error) {
	span, invalid := in.Page(svc.cfg.Now())
	owner, publisher, refused := in.Resolve(ctx)
	if err := cmp.Or(refused, invalid); err != nil {
		return nil, err
	}
	all, err := svc.cfg.Incidents.Pending(ctx)
	if err != nil {
		return nil, err
	}
	c, out := op.CallerOf(ctx), op.Page[WaitingDelivery]{Items: []WaitingDelivery{}}
	ids := visible.WeddingIDs(svc.cfg.Weddings, c.Caller, in.Wedding)
	viewer := visible.IncidentViewer(c.Caller)
	publishers := analytics.PublishersNamed(publisher)
	for i := range all {
		p := &all[i]
		d := svc.waitingDelivery(c, p)
		tooNew := !span.Until.IsZero() && !d.AcceptedAt.Before(span.Until)
		if !d.isAfter(span.After) || !svc.seesPending(c, p) {
			continue
		}
		if d.AcceptedAt.Before(span.Since) || tooNew {
			continue
		}
		if owner != "" && d.Owner != owner || publisher != "" && !slices.Contains(publishers, d.Publisher) {
			continue
		}
		if e := svc.cfg.Incidents.WeddingOf(viewer, p); e != nil && visible.MayReadWeddings(c.Caller) {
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
	svc.addHolds(ctx, out.Items)
	return &out, nil
}

// waitingWithID returns a delivery if it is among the oldest pending ones, and otherwise nil.
func (svc *Service) waitingWithID(ctx context.Context, id string) *WaitingDelivery {
	all, _ := svc.cfg.Incidents.Pending(ctx) // its attempts can be shown without the log
	at := slices.IndexFunc(all, func(p incidents.Pending) bool { return p.ID == id })
	if at < 0 {
		return nil
	}
	one := []WaitingDelivery{svc.waitingDelivery(op.CallerOf(ctx), &all[at])}
	svc.addHolds(ctx, one)
	return &one[0]
}

func (svc *Service) addHolds(ctx context.Context, all []WaitingDelivery) {
	asked := lists.Map(all, func(d WaitingDelivery) *status.Progress {
		return &status.Progress{ID: d.ID, Integration: d.Integration, NextAttempt: d.HeldUntil}
	})
	svc.cfg.Engine.Explain(ctx, asked)
	for i := range all {
		d := &all[i]
		d.Calling = asked[i].Calling
		if d.Hold = asked[i].Hold.From(d.AcceptedAt); d.Hold != nil {
			svc.maskTexts(d.Integration, &d.Hold.Detail)
		}
	}
}

func (d *WaitingDelivery) cursor() model.Cursor {
	return model.Cursor{At: d.AcceptedAt.UnixMicro(), Seq: d.seq}
}

func (d *WaitingDelivery) isAfter(c model.Cursor) bool {
	own := d.cursor()
	return own.At > c.At || own.At == c.At && own.Seq > c.Seq
}

// selects reports whether a delivery matches the filters. ids identify the wedding that the filter names.
func (in *WaitingFilter) selects(d *WaitingDelivery, ids []string) bool {
	for _, f := range [][2]string{
		{in.Integration, d.Integration}, {in.Vendor, d.Vendor}, {in.EventID, d.EventID}, {in.EventType, d.EventType}, {in.Channel, d.Channel},
	} {
		if f[0] != "" && f[0] != f[1] {
			return false
		}
	}
	return in.Wedding == "" || slices.Contains(ids, d.WeddingID) || isNamed(d.Couple, in.Wedding)
}

// HoldsOf returns, by address, why a wedding's oldest pending delivery waits. An address without a To stands for all of
// its integration's recipients. A hold has no texts, because those may quote a vendor. The caller must have read the wedding.
func (svc *Service) HoldsOf(ctx context.Context, weddingID string) (map[tracking.Address]*event.Hold, error) {
	return op.Run(ctx, svc.cfg.Audit, "get-wedding", op.ReadsWeddings(), func(ctx context.Context) (map[tracking.Address]*event.Hold, error) {
		all, err := svc.cfg.Incidents.Pending(ctx)
		viewer := visible.IncidentViewer(op.CallerOf(ctx).Caller)
		var own []WaitingDelivery
		for i := range all {
			if p := &all[i]; p.WeddingID == weddingID && svc.cfg.Incidents.WeddingOf(viewer, p) != nil {
				own = append(own, svc.waitingDelivery(op.CallerOf(ctx), p))
			}
		}
		svc.addHolds(ctx, own)
		holds := map[tracking.Address]*event.Hold{}
		for _, d := range slices.Backward(own) {
			if h := d.Hold; h != nil {
				holds[tracking.Address{Integration: d.Integration, To: d.recipient}] = &event.Hold{Reason: h.Reason, Of: h.Of, Since: h.Since, Until: h.Until}
			}
		}
		return holds, err
	})
}

// isNamed reports whether a couple's name contains every word of text, ignoring case and accents.
func isNamed(couple, text string) bool {
	couple = facts.Fold(couple)
	return couple != "" && !slices.ContainsFunc(strings.Fields(facts.Fold(text)), func(word string) bool { return !strings.Contains(couple, word) })
}
