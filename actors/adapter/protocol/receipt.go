package protocol

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// StatusPayload is the payload of delivery.status.
type StatusPayload struct {
	Vendor     string        `json:"vendor"`
	Status     string        `json:"status"` // sent, delivered, read or failed
	MessageID  string        `json:"messageId"`
	Recipient  string        `json:"recipient"`
	DeliveryID string        `json:"deliveryId,omitempty"`
	Reference  string        `json:"reference,omitempty"` // the full reference, if it contains more than the delivery ID
	Errors     []StatusError `json:"errors,omitempty"`

	Integration string `json:"integration,omitempty"` // for mail, the integration that sent it
	Reason      string `json:"reason,omitempty"`      // for mail that has failed: bounced or rejected
}

// StatusError is a vendor's reason for a failure.
type StatusError struct {
	Code   int    `json:"code"`
	Detail string `json:"detail"`
}

// ReceiptOf extracts the delivery receipt from a delivery.status event that a vendor's webhook produced. It
// returns false for any other event. The receipt's Vendor is not set. The vendor's message ID and the recipient
// are left out, because both identify a person.
func ReceiptOf(ev *event.Event) (event.Receipt, contract.Reference, bool) {
	integration, ok := strings.CutPrefix(ev.Source, event.WebhookSource)
	var p StatusPayload
	if !ok || ev.Type != event.TypeDeliveryStatus || json.Unmarshal(ev.Payload, &p) != nil {
		return event.Receipt{}, contract.Reference{}, false
	}
	ref, ok := ReadReference(cmp.Or(p.Reference, p.DeliveryID))
	r := event.Receipt{
		DeliveryID: ref.DeliveryID, Integration: integration, EventID: ev.ID, Status: event.ReceiptStatus(p.Status), At: ev.OccurredAt,
	}
	if !ok || !slices.Contains([]event.ReceiptStatus{event.ReceiptSent, event.ReceiptDelivered, event.ReceiptRead, event.ReceiptFailed}, r.Status) {
		return event.Receipt{}, contract.Reference{}, false
	}
	if len(p.Errors) > 0 {
		r.Reason, r.Detail = strconv.Itoa(p.Errors[0].Code), Detail(p.Errors[0].Detail)
	}
	r.Reason = cmp.Or(Detail(p.Reason), r.Reason)
	if r.Status == event.ReceiptFailed {
		ref.Integration, ref.Recipient = p.Integration, p.Recipient
	}
	return r, ref, true
}
