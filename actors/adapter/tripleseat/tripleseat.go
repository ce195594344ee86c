// Package tripleseat keeps the events of a Tripleseat venue up to date, and reads its webhooks
// (support.tripleseat.com: "API Authentication", "Events API", "API Webhooks").
package tripleseat

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
)

func init() { contract.Register(&settings.Vendor{Description: describe(), Read: connect}) }

var (
	_ contract.Exchanger = (*tripleseatConn)(nil)
	_ contract.Receiver  = (*tripleseatConn)(nil)
	_ contract.Prober    = (*tripleseatConn)(nil)
	_ contract.Renewer   = (*tripleseatConn)(nil)
)

func describe() contract.Description {
	sends := []string{contract.TypeGuestCountChanged, contract.TypeWeddingDateChanged, contract.TypeTimelineUpdated, contract.TypeEventDetails}
	return contract.Description{
		Vendor:   "tripleseat",
		Name:     "Tripleseat",
		Icon:     contract.Icon{Color: "#8f55cf", Picture: contract.PictureHouse},
		Category: event.VenueManagement,
		Documented: "OAuth 2.0, the Events API and webhooks, at support.tripleseat.com. The webhook signature " +
			"format is known only from third parties that receive these webhooks.",
		Sends: sends,
		Receives: []string{
			contract.TypeBookingCancelled, contract.TypeBookingConfirmed, contract.TypeBookingUpdated, contract.TypeEventDetails, contract.TypeGuestCountChanged, contract.TypeWeddingDateChanged,
		},
		Settings: []contract.Field{
			{Name: "client_id", Label: "UID", Required: true, Help: "the UID of the OAuth 2.0 client application, shown in Settings > Tripleseat API & Webhooks"},
			{Name: "event_id", Label: "Event ID", Example: "61680687", Help: "the Tripleseat event, if this integration is for one wedding; otherwise every payload must include venueEventId"},
			{Name: "base_url", Label: "API address", Default: "https://api.tripleseat.com", Help: "change this only to use a test server"},
		},
		Secrets: []contract.Field{
			{Name: "client_secret", Label: "Secret", Required: true, Help: "the secret of the OAuth 2.0 client application"},
			{Name: "refresh_token", Label: "Authorization", Help: "the full URL that the browser was redirected to after a venue admin granted access, or a refresh token; leave empty to use client credentials"},
			{Name: "signing_key", Label: "Signing key", Help: "the key that verifies Tripleseat's webhooks, which are rejected without it"},
		},
		Limits:  event.Limits{PerSecond: 10}, // on the events endpoint
		Samples: sample.Events(sends...),
	}
}

// tripleseatTokenLife is the lifetime of an access token ("API Authentication").
const tripleseatTokenLife = 7200 * time.Second

// connect reads the settings and secrets. The owner variable coupleId, if set, assigns webhooks to a wedding.
func connect(f *settings.Form, in *event.Integration) contract.Connection {
	client := f.Matching("client_id", `^[!-~]{1,200}$`, "a valid client UID; copy it again")
	c := &tripleseatConn{
		eventID:  f.Matching("event_id", `^[0-9]{1,18}$`, "a numeric event ID"),
		coupleID: in.Owner[payload.CoupleID],
		base:     strings.TrimSuffix(f.Address("base_url"), "/"),
		keys:     f.Secret("signing_key", settings.CheckToken),
	}
	c.tokens = oauth.New(c.base+"/oauth2/token", client, settings.First(f.Secret("client_secret", settings.CheckToken)), tripleseatTokenLife)
	c.tokens.Authorize(settings.First(f.Secret("refresh_token", oauth.CheckAuthorization)))
	return c
}

// Renewed returns the authorization from the latest grant, if it has not been stored yet.
func (c *tripleseatConn) Renewed() map[string]event.Secret { return c.tokens.TakeRenewed() }

// tripleseatConn is Tripleseat bound to one integration.
type tripleseatConn struct {
	eventID  string // if empty, each payload names the event
	coupleID string // empty if unknown
	base     string
	keys     []event.Secret // webhook signing keys, the current one first
	tokens   *oauth.Tokens
}

// tripleseatBody is the stored form of a delivery. Call chooses the URL.
type tripleseatBody struct {
	ID    string          `json:"id,omitempty"` // if empty, the event_id setting is used
	Event tripleseatEvent `json:"event"`
}

// tripleseatEvent holds the event fields that wedsync updates ("Events API"). Times are local to the venue.
type tripleseatEvent struct {
	Start      string `json:"event_start,omitempty"` // MM/DD/YYYY hh:mm AM
	End        string `json:"event_end,omitempty"`
	GuestCount *int   `json:"guest_count,omitempty"`
	SetupTime  *int   `json:"setup_time,omitempty"` // minutes before the start
}

const tripleseatTime = "01/02/2006 03:04 PM"

// Encode returns the changes to apply to the Tripleseat event.
func (c *tripleseatConn) Encode(ev *event.Event) (json.RawMessage, error) {
	var b tripleseatBody
	p, err := payload.Read(ev)
	if err != nil {
		return nil, err
	}
	switch ev.Type {
	case contract.TypeGuestCountChanged:
	case contract.TypeWeddingDateChanged, contract.TypeTimelineUpdated, contract.TypeEventDetails:
		err = b.Event.times(p)
	default:
		return nil, contract.ErrUnsupported
	}
	statesGuests := ev.Type == contract.TypeGuestCountChanged || ev.Type == contract.TypeEventDetails && p.Has(payload.GuestCount)
	if err == nil && statesGuests {
		b.Event.GuestCount = new(int)
		*b.Event.GuestCount, err = p.NeedInt(payload.GuestCount)
	}
	if err != nil {
		return nil, err
	}
	if p.Has(payload.VenueEventID) {
		id, reason := readDigits(p[payload.VenueEventID])
		if reason != "" {
			return nil, &contract.EncodeError{Field: payload.VenueEventID, Reason: reason}
		}
		b.ID = id
	} else if c.eventID == "" {
		return nil, &contract.EncodeError{Field: payload.VenueEventID, Reason: "is missing, and the integration has no event_id"}
	}
	return payload.WriteJSON(b)
}

func (e *tripleseatEvent) times(p payload.Object) error {
	start, err := p.NeedTime(payload.CeremonyTime, "Tripleseat")
	if err != nil {
		return err
	}
	e.Start = start.Format(tripleseatTime)
	if p.Has(payload.EndTime) {
		end, err := p.NeedTime(payload.EndTime, "Tripleseat")
		if err != nil {
			return err
		}
		e.End = end.In(start.Location()).Format(tripleseatTime)
	}
	if p.Has(payload.SetupTime) {
		setup, err := p.NeedTime(payload.SetupTime, "Tripleseat")
		if err != nil {
			return err
		}
		minutes := int(start.Sub(setup) / time.Minute)
		if minutes < 0 || minutes > 24*60 {
			return &contract.EncodeError{Field: payload.SetupTime, Reason: "must be within the 24 hours before ceremonyTime"}
		}
		e.SetupTime = &minutes
	}
	return nil
}

// Call builds a PUT request that updates the event. The request is idempotent, so it needs no idempotency key.
// The delivery ID is sent only for logging.
func (c *tripleseatConn) Call(d *event.Delivery, _ time.Time) (*event.Call, error) {
	var stored struct {
		ID    string          `json:"id"`
		Event json.RawMessage `json:"event"`
	}
	if err := json.Unmarshal(d.Body, &stored); err != nil || len(stored.Event) == 0 {
		return nil, errors.New("the stored body is not a Tripleseat event; it was not written by this adapter")
	}
	id := cmp.Or(stored.ID, c.eventID)
	if id == "" {
		return nil, errors.New("the payload had no venueEventId, and the integration no longer has an event_id")
	}
	body := payload.MustJSON(map[string]json.RawMessage{"event": stored.Event})
	return &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodPut, URL: c.base + "/v1/events/" + id + ".json", Body: body,
		Header: http.Header{
			"Content-Type": {"application/json"}, "Accept": {"application/json"},
			protocol.HeaderDeliveryID: {d.ID}, protocol.HeaderEventID: {d.EventID}, protocol.HeaderEventType: {d.EventType},
		},
	}}, nil
}

// Probe lists the sites that the token can access.
func (c *tripleseatConn) Probe(time.Time) (*event.Call, error) {
	return &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodGet, URL: c.base + "/v1/sites.json", Header: http.Header{"Accept": {"application/json"}},
	}}, nil
}

// Exchange performs the call with an access token.
func (c *tripleseatConn) Exchange(ctx context.Context, call *event.Call, now time.Time, do contract.Doer) *event.Answer {
	return c.tokens.Exchange(ctx, call, now, do)
}

// Classify uses the status, because Tripleseat does not document its error bodies.
func (c *tripleseatConn) Classify(_ *event.Delivery, a *event.Answer) contract.Verdict {
	if errors.Is(a.Err, oauth.ErrNoToken) {
		return c.tokens.Verdict(a)
	}
	v := protocol.ByStatus(a)
	if v.Kind == contract.KindDelivered && bytes.HasPrefix(bytes.TrimSpace(a.Body), []byte("<")) {
		v = contract.Verdict{Kind: contract.KindRetry, Fault: true, Reason: "unexpected_answer"} // a login page or a proxy's page
	}
	if v.Kind != contract.KindDelivered && v.Detail == "" {
		v.Detail = protocol.Detail(string(a.Body), c.tokens.Secret.Reveal())
	}
	return v
}
