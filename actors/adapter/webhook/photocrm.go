package webhook

import (
	"encoding/json"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

func init() {
	contract.Register(newPhotoCRM("studiocloud", "Studio Cloud", "#1c7fa6", "Nothing: the vendor's API is deprecated and unsupported."))
	contract.Register(newPhotoCRM("irisworks", "Iris Works", "#6b62d6", "Nothing: the vendor has no known API documentation."))
	// ShootQ's contact form (/api/v1/contactform/...) creates a lead without authentication.
	contract.Register(newPhotoCRM("shootq", "ShootQ", "#c2571a", "Only a contact form, which is not used because every update would create a lead."))
}

var _ contract.ProfileKeeper = (*photoConn)(nil)

// newPhotoCRM returns the adapter for a photography CRM that has no suitable API. It sends generic signed webhooks to a
// service that the studio runs in front of its account. The body is a photoBody.
func newPhotoCRM(vendor, name, color, documented string) contract.Adapter {
	return signedVendor(contract.Description{
		Vendor:     vendor,
		Name:       name,
		Icon:       contract.Icon{Color: color, Picture: contract.PictureCamera},
		Category:   event.PhotographyCRM,
		Documented: documented + " Requests are signed with Standard Webhooks 1.0, and the body uses field names that are common in photography CRMs.",
		Sends:      []string{contract.TypeTimelineUpdated, contract.TypeWeddingDateChanged, contract.TypeBookingConfirmed, contract.TypeClientMessage},
		Profiles:   true,
	}, "https://studio.example.com/webhooks/wedding", encodePhoto, photoRules())
}

// photoConn is a signedConn that also encodes profiles.
type photoConn struct{ *signedConn }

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

// photoBody is the request body for an event. Fields are sent in this order. Fields that the event lacks are
// omitted, because CRMs erase a field that is null.
type photoBody struct {
	ClientID        string          `json:"client_id"`                  // coupleId
	ShootDate       string          `json:"shoot_date,omitempty"`       // ceremonyTime: RFC 3339 with its offset kept, or a date
	Location        string          `json:"location,omitempty"`         // venue
	Timeline        json.RawMessage `json:"timeline,omitempty"`         // schedule, unchanged
	SpecialRequests json.RawMessage `json:"special_requests,omitempty"` // notes, or the text of a client.message
}

func encodePhoto(ev *event.Event) (json.RawMessage, error) {
	p, err := payload.Read(ev)
	if err != nil {
		return nil, err
	}
	b := photoBody{Timeline: p.Raw(payload.Schedule), SpecialRequests: p.Raw(payload.Notes)}
	if b.ClientID, err = p.Need(payload.CoupleID); err != nil {
		return nil, err
	}
	if ev.Type == contract.TypeClientMessage {
		if _, err = p.Need(payload.Text); err != nil {
			return nil, err
		}
		b.SpecialRequests = p.Raw(payload.Text)
	}
	if ev.Type != contract.TypeClientMessage || p.Has(payload.CeremonyTime) { // ceremonyTime is optional in a client.message
		date, err := p.NeedMoment(payload.CeremonyTime)
		if err != nil {
			return nil, err
		}
		b.ShootDate = date.Text
	}
	if b.Location, err = p.Text(payload.Venue); err != nil {
		return nil, err
	}
	return payload.WriteJSON(b)
}

// photoRules returns the rules for decoding a studio's booking webhooks, by event type.
func photoRules() map[string][]convert.Rule {
	booking := []convert.Rule{
		{Theirs: "client_id", Ours: payload.CoupleID, Read: convert.ID, Required: true},
		{Theirs: "booking_id", Ours: "bookingId", Read: convert.ID, Required: true},
		{Theirs: "shoot_date", Ours: payload.CeremonyTime, Read: convert.Time},
		{Theirs: "location", Ours: payload.Venue, Read: convert.Text},
		{Theirs: "package", Ours: "package", Read: convert.Text},
		{Theirs: "photographer", Ours: "photographer", Read: convert.Text},
		{Theirs: "status", Ours: "status", Read: convert.Text},
		{Theirs: "notes", Ours: payload.Notes, Read: convert.Text},
	}
	return map[string][]convert.Rule{
		contract.TypeBookingConfirmed: booking,
		contract.TypeBookingUpdated:   booking,
		contract.TypeBookingCancelled: booking,
	}
}
