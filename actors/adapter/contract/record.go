package contract

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// RecordWriter is a connection that can write the current wedding.
//
// Its Encode runs when an event is routed, and must not refuse an event for lacking a value that its wedding may have; see
// [MayComplete]. Its Call sends that body as it is, or returns an *EncodeError if it is incomplete. That happens in tests and previews, and
// if there is no wedding that the integration's owner may see.
type RecordWriter interface {
	Connection
	// Format describes the integration's records. It returns nil if the integration gets only events. It must be cheap.
	Format() *record.Format
	// CallFor builds the request that writes w. The delivery has the body from Encode.
	CallFor(d *event.Delivery, w *record.Wedding, now time.Time) (*event.Call, error)
}

// MayComplete reports whether the attempts of an event's delivery can take the values that it lacks from a wedding.
func MayComplete(ev *event.Event) bool { return ev.WeddingID != "" && !ev.Test }

// FormatOf returns a connection's format, or nil if it gets only events. conn may be nil.
func FormatOf(conn Connection) *record.Format {
	if w, ok := conn.(RecordWriter); ok {
		return w.Format()
	}
	return nil
}

// RecordExchanger is a RecordWriter that needs the wedding to perform a call.
type RecordExchanger interface {
	RecordWriter
	// ExchangeFor performs the result of CallFor.
	ExchangeFor(ctx context.Context, call *event.Call, w *record.Wedding, now time.Time, do Doer) *event.Answer
}

// Booking is a RecordWriter whose records belong to the vendor's user, and have hours of their own. It reads a record before it changes it.
type Booking interface {
	RecordExchanger
	// RecordOf returns the ID of the record that a delivery's event has named, or "".
	RecordOf(d *event.Delivery) string
	// DecodeChange decodes a verified webhook about any of the vendor's records. The reception has at most one message.
	DecodeChange(r *Inbound) (Reception, record.Change, error)
}
