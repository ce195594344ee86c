package routing

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/registry"
)

// ErrUnknown means that there is no such integration.
var ErrUnknown = errors.New("actors: no such integration")

// Router turns events into deliveries. It is safe for concurrent use.
type Router struct {
	Registry *registry.Registry
	Now      func() time.Time
	MaxHops  int // events caused by a longer chain of deliveries are skipped
	// AgencyOf, unless it is nil, returns the agency of a wedding, or "".
	AgencyOf func(wedding string) string
	// Participants is keeper.Previewer.Participants. Only previews need it.
	Participants func(context.Context, registry.Match, *event.Delivery, *event.Event) (channels []string, skipped string, err error)
}

// Route builds the delivery of an event to one integration and recipient. If the delivery must not be sent,
// skipped is the reason code. It returns an error if the body cannot be encoded.
func (r *Router) Route(match registry.Match, ev *event.Event, now time.Time) (d *event.Delivery, skipped string, err error) {
	if d, skipped, err = r.Address(match, ev, now); skipped != "" || err != nil {
		return d, skipped, err
	}
	d.Body, err = Encode(match, ev)
	if errors.Is(err, contract.ErrUnsupported) || ev.Undated && requiresStart(err) {
		return d, event.ReasonUnsupported, nil
	}
	return d, "", err
}

// Address is like Route, but leaves the body for later.
func (r *Router) Address(match registry.Match, ev *event.Event, now time.Time) (d *event.Delivery, skipped string, err error) {
	d = NewDelivery(ev, &match.Entry.Integration, match.Vars, now)
	d.Recipient, d.ID = match.Recipient, event.AddressedID(d.ID, match.Recipient)
	if d.Agency == "" && r.AgencyOf != nil {
		d.Agency = r.agencyOfEvent(ev, d)
	}
	r.Registry.Basis.Set(d, match)
	if reason := r.PassOver(match, ev); reason != "" {
		return d, reason, nil
	}
	if r.Registry.OtherWedding(ev, &match.Entry.Integration, match.Vars) {
		return d, event.ReasonOther, nil
	}
	defer Recovered(&err)
	if _, err = match.Entry.Connection(); err == nil {
		_, err = match.Event(ev)
	}
	return d, "", err
}

// agencyOfEvent returns the agency of a delivery's wedding. The delivery has a bare ID, so the event decides if its kind matters.
func (r *Router) agencyOfEvent(ev *event.Event, d *event.Delivery) string {
	agency := r.AgencyOf(d.WeddingID)
	couple := event.WeddingName{Kind: event.CoupleID, ID: d.WeddingID}
	if !couple.IsNumber() {
		return agency
	}
	if theirs := r.AgencyOf(couple.String()); theirs != agency && slices.Index(ev.WeddingNames(d.Vars), couple) == 0 {
		return theirs
	}
	return agency
}

func requiresStart(err error) bool {
	refused, ok := errors.AsType[*contract.EncodeError](err)
	return ok && refused.Field == "ceremonyTime"
}

// NewDelivery returns the delivery of an event to an integration, without a body.
func NewDelivery(ev *event.Event, in *event.Integration, vars map[string]string, now time.Time) *event.Delivery {
	var news *event.News
	if ev.Waited > 0 {
		news = &event.News{Since: ev.AcceptedAt.Add(-time.Duration(ev.Waited))}
	}
	if cause := ev.OwnIntent().Cause; cause != nil {
		news = &event.News{Since: ev.AcceptedAt.Add(-time.Duration(ev.Waited)), Causes: []event.Cause{*cause}}
	}
	return &event.Delivery{
		V: event.Version, ID: event.DeliveryID(ev.Channel, ev.ID, in.ID), EventID: ev.ID, EventSeq: ev.Seq, EventType: ev.Type,
		Channel: ev.Channel, Integration: in.ID, Vendor: in.Vendor, Category: in.Category, Chat: in.Chat,
		WeddingID: ev.Wedding(vars), Agency: ev.Agency(), CorrelationID: ev.CorrelationID, TraceParent: ev.TraceParent,
		Kind: origin.KindEvent, Vars: vars, AcceptedAt: ev.AcceptedAt, RoutedAt: now, News: news, Bulk: ev.Bulk, Heavy: ev.Heavy,
		Owner: in.Party(), Publisher: ev.PublishedBy(),
	}
}

// ReceiptOf returns the delivery receipt in an event from an integration's webhook, or nil if there is none.
func (r *Router) ReceiptOf(ev *event.Event) (*event.Receipt, contract.Reference) {
	receipt, ref, ok := protocol.ReceiptOf(ev)
	if !ok {
		return nil, ref
	}
	entry, ok := r.Registry.Lookup(receipt.Integration)
	if !ok {
		return nil, ref
	}
	a, err := adapter.Lookup(entry.Integration.Vendor)
	if err != nil || !slices.Contains(a.Describe().Receives, event.TypeDeliveryStatus) {
		return nil, ref // a vendor that can send arbitrary event types must not be able to forge receipts
	}
	receipt.Vendor = entry.Integration.Vendor
	return &receipt, ref
}

// PassOver returns the reason to skip a matched integration, or "". It does not ask who works on the event's wedding; see
// [registry.Registry.OtherWedding].
func (r *Router) PassOver(match registry.Match, ev *event.Event) (reason string) {
	in := &match.Entry.Integration
	switch {
	case in.Disabled:
		return event.ReasonDisabled
	case ev.Source == event.WebhookSource+in.ID, ev.Origin != nil && ev.Origin.Source == event.WebhookSource+in.ID:
		return event.ReasonEcho // sending the event back could make the vendor report it again
	case match.Entry.ReceivesOnly:
		return event.ReasonReceiveOnly
	case slices.Contains(ev.Via, in.ID):
		return event.ReasonLoop
	case len(ev.Via) > r.MaxHops:
		return event.ReasonHops
	case r.Registry.NotFor(ev, in, match.Vars) != "", r.Registry.OtherAgency(ev, in):
		return event.ReasonOther
	case in.ID == event.ParticipantsID && changesWedding(match, ev):
		return event.ReasonSentAsUpdate
	}
	return ""
}

// Encode applies the mapping's fields to an event and encodes it for the vendor. If the adapter panics, Encode
// returns an error.
func Encode(match registry.Match, ev *event.Event) (body []byte, err error) {
	return EncodeFor(ev.Agency(), match, ev)
}

// verbatim is a connection that may take payloads as the product published them, before they were sanitized.
type verbatim interface{ Verbatim() bool }

// EncodeFor is like Encode, for a message in the name of the given agency.
func EncodeFor(agency string, match registry.Match, ev *event.Event) (body []byte, err error) {
	defer Recovered(&err)
	conn, err := match.Entry.ConnectionFor(agency)
	if err != nil {
		return nil, err
	}
	mapped, err := match.Event(ev)
	if v, ok := conn.(verbatim); ok && err == nil && len(ev.Originals) > 0 && v.Verbatim() {
		published := *ev
		published.Payload = ev.Originals.Restore(ev.Payload)
		mapped, err = match.Reapply(&published).Event(&published)
	}
	if err != nil {
		return nil, err
	}
	if err := checkForwarded(&match.Entry.Integration, ev, mapped); err != nil {
		return nil, err
	}
	if mapped.WeddingID == "" && contract.FormatOf(conn) != nil { // the payload or the channel may name the wedding
		named := *mapped
		named.WeddingID = ev.Wedding(match.Vars)
		mapped = &named
	}
	return conn.Encode(mapped)
}
