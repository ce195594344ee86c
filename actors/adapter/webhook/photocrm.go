package webhook

import (
	"encoding/json"
	"strconv"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

func init() {
	contract.Register(newPhotoCRM("studiocloud", "Studio Cloud", "#1c7fa6", "Nothing: the vendor's API is deprecated and unsupported."))
	contract.Register(newPhotoCRM("irisworks", "Iris Works", "#6b62d6", "Nothing: the vendor has no known API documentation."))
	// ShootQ's contact form (/api/v1/contactform/...) creates a lead without authentication.
	contract.Register(newPhotoCRM("shootq", "ShootQ", "#c2571a", "Only a contact form, which is not used because every update would create a lead."))
}

var _ contract.ProfileKeeper = (*photoConn)(nil)

// newPhotoCRM returns the adapter for a photography CRM that has no suitable API. It sends generic signed webhooks to a
// service that the studio runs in front of its account.
func newPhotoCRM(vendor, name, color, documented string) contract.Adapter {
	outgoing, incoming := photoDialect(), photoRules()
	description := describeBridge(contract.Description{
		Vendor:     vendor,
		Name:       name,
		Icon:       contract.Icon{Color: color, Picture: contract.PictureCamera},
		Category:   event.PhotographyCRM,
		Documented: documented + " Requests are signed with Standard Webhooks 1.0, and the body uses field names that are common in photography CRMs.",
		Sends: []string{
			event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeBookingConfirmed, event.TypeClientMessage,
			event.TypeWeddingCancelled, event.TypeBookingCancelled,
		},
		Profiles: true,
	}, "https://studio.example.com/webhooks/wedding", incoming)
	read := func(f *settings.Form, in *event.Integration) contract.Connection {
		return &photoConn{connectBridge(f, in, outgoing, incoming)}
	}
	return &settings.Vendor{Description: description, Retired: []string{"fields"}, Read: read}
}

// photoConn is a bridgeConn that also encodes profiles.
type photoConn struct{ *bridgeConn }

// photoProfile is the request body for a client profile. Fields are sent in this order.
type photoProfile struct {
	ClientID    string `json:"client_id"`
	Name        string `json:"name"`
	Email       string `json:"email,omitempty"`
	Phone       string `json:"phone,omitempty"`
	WeddingDate string `json:"wedding_date,omitempty"` // a date, or a time with its offset
	Venue       string `json:"venue,omitempty"`
	Notes       string `json:"notes,omitempty"`
}

// EncodeProfile encodes the profile, omitting empty fields.
func (c *photoConn) EncodeProfile(p *event.Profile) (json.RawMessage, error) {
	return payload.WriteJSON(photoProfile{
		ClientID: p.ClientID, Name: p.Name, Email: p.Email, Phone: p.Phone,
		WeddingDate: p.Wedding().Text, Venue: p.Venue, Notes: p.Notes,
	})
}

// Classify also reports whether a delivered profile created or updated the client.
func (c *photoConn) Classify(d *event.Delivery, a *event.Answer) contract.Verdict {
	v := c.signedConn.Classify(d, a)
	v.Kept = protocol.ProfileOutcome(d, a)
	return v
}

func photoDialect() *dialect {
	w := words{
		payload.CoupleID: "client_id", payload.CeremonyTime: "shoot_date", payload.Venue: "location", payload.Schedule: "timeline",
		payload.Notes: "special_requests", payload.Text: "special_requests",
		payload.CoupleName: "client_name", payload.EndTime: "shoot_end", payload.Room: "room", fieldAddress: "address", payload.Status: "status",
		fieldWedding: "wedding_id",
	}
	client, notes := w.need(payload.CoupleID, convert.Text), w.rule(payload.Notes, convert.Any)
	with := func(start, requests convert.Rule) []convert.Rule {
		return []convert.Rule{client, requests, start, w.rule(payload.Venue, convert.Text), w.rule(payload.Schedule, convert.Any)}
	}
	start, anyStart := w.need(payload.CeremonyTime, convert.Time), w.rule(payload.CeremonyTime, convert.Time)
	return &dialect{
		words: w,
		rules: map[string][]convert.Rule{
			event.TypeTimelineUpdated:    with(start, notes),
			event.TypeBookingConfirmed:   with(start, notes),
			event.TypeWeddingDateChanged: with(anyStart, notes),
			event.TypeClientMessage:      with(anyStart, w.need(payload.Text, wholeText)),
			event.TypeWeddingCancelled:   {client, notes},
			event.TypeBookingCancelled:   {client, notes},
		},
		statusTypes: []string{event.TypeWeddingCancelled, event.TypeBookingCancelled},
		format: &record.Format{OneURL: true, Concurrent: true, DropsRepeats: true, Facts: []string{
			record.FactCouple, record.FactStart, record.FactEnd, record.FactPlace, record.FactRoom, record.FactAddress,
			record.FactSchedule, record.FactStatus,
		}},
		write: writePhotoBody,
		read:  readPhotoBody,
	}
}

// wholeText accepts a scalar of any length.
func wholeText(raw json.RawMessage) (any, string) {
	if _, ok := payload.Scalar(raw); !ok {
		return nil, "must be a string"
	}
	return raw, ""
}

// writePhotoBody encodes only the data, with its fields in a fixed order.
func writePhotoBody(b *bridgeBody) (json.RawMessage, error) {
	body := json.RawMessage("{")
	for _, field := range []string{
		"client_id", "shoot_date", "location", "timeline", "special_requests", "client_name", "shoot_end", "room", "address", "status", "wedding_id",
	} {
		if b.Data[field] == nil {
			continue
		}
		if len(body) > 1 {
			body = append(body, ',')
		}
		body = append(strconv.AppendQuote(body, field), ':')
		body = append(body, b.Data[field]...)
	}
	return payload.WriteJSON(append(body, '}'))
}

func readPhotoBody(raw json.RawMessage) (*bridgeBody, error) {
	b := &bridgeBody{}
	return b, event.Decode(raw, &b.Data)
}

// photoRules returns the rules for decoding a studio's booking webhooks, by event type.
func photoRules() map[string][]convert.Rule {
	booking := []convert.Rule{
		{Theirs: "client_id", Ours: payload.CoupleID, Read: readCoupleID, Required: true},
		{Theirs: "wedding_id", Ours: fieldWedding, Read: convert.Text},
		{Theirs: "booking_id", Ours: "bookingId", Read: convert.ID, Required: true},
		{Theirs: "shoot_date", Ours: payload.CeremonyTime, Read: convert.Time},
		{Theirs: "location", Ours: payload.Venue, Read: convert.Text},
		{Theirs: "package", Ours: "package", Read: convert.Text},
		{Theirs: "photographer", Ours: "photographer", Read: convert.Text},
		{Theirs: "status", Ours: "status", Read: convert.Text},
		{Theirs: "notes", Ours: payload.Notes, Read: convert.Text},
	}
	return map[string][]convert.Rule{
		event.TypeBookingConfirmed: booking,
		event.TypeBookingUpdated:   booking,
		event.TypeBookingCancelled: booking,
	}
}
