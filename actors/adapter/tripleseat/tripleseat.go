// Package tripleseat keeps the events of a Tripleseat venue up to date, and reads its webhooks
// (support.tripleseat.com: "API Authentication", "Events API", "API Webhooks").
//
// An attempt reads the event, and then sends PUT /v1/events/{id}.json with those of guest_count, event_start, event_end,
// setup_time and name that must change. It never changes the status, so the room stays reserved until the venue releases it.
// Notes, seating and the schedule have no documented fields. A linked ID may be mistyped, so a booking on another date
// gets neither a guest count nor a mark, unless event_id or the payload's venueEventId names it.
//
// The webhooks CREATE_EVENT, STATUS_CHANGE_EVENT, DELETE_EVENT, CHANGE_EVENT_DATETIME and CHANGE_EVENT_GUEST_COUNTS become
// events (hook.go). Client credentials may not work for every account; Tripleseat then responds with unauthorized_client or
// unsupported_grant_type.
package tripleseat

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

func init() { contract.Register(&settings.Vendor{Description: describe(), Read: connect}) }

var (
	_ contract.Exchanger = (*tripleseatConn)(nil)
	_ contract.Receiver  = (*tripleseatConn)(nil)
	_ contract.Prober    = (*tripleseatConn)(nil)
)

var sends = []string{
	event.TypeGuestCountChanged, event.TypeWeddingDateChanged, event.TypeTimelineUpdated, event.TypeEventDetails,
	event.TypeSetupChanged, event.TypeWeddingCancelled, event.TypeBookingCancelled, event.TypeBookingConfirmed,
}

func describe() contract.Description {
	return contract.Description{
		Vendor:   "tripleseat",
		Name:     "Tripleseat",
		Icon:     contract.Icon{Color: "#8f55cf", Picture: contract.PictureHouse},
		Category: event.VenueManagement,
		Documented: "OAuth 2.0, the Events API and webhooks, at support.tripleseat.com. The webhook signature " +
			"format is known only from third parties that receive these webhooks.",
		Sends: sends,
		Receives: []string{
			event.TypeBookingCancelled, event.TypeBookingConfirmed, event.TypeBookingUpdated, event.TypeEventDetails, event.TypeGuestCountChanged, event.TypeWeddingDateChanged,
		},
		Settings: []contract.Field{
			{Name: "client_id", Label: "UID", Required: true, Help: "the UID of the OAuth 2.0 client application, shown in Settings > Tripleseat API & Webhooks"},
			{Name: "event_id", Label: "Event ID", Example: "61680687", Help: "the Tripleseat event, if this integration is for one wedding; otherwise leave it empty, and link each wedding to its event"},
			{Name: "base_url", Label: "API address", Default: "https://api.tripleseat.com", Help: "change this only to use a test server"},
		},
		Secrets: []contract.Field{
			{Name: "client_secret", Label: "Secret", Required: true, Help: "the secret of the OAuth 2.0 client application"},
			{Name: "refresh_token", Label: "Authorization", Help: "the full URL that the browser was redirected to after a venue admin granted access, or a refresh token; leave empty to use client credentials"},
			{Name: "signing_key", Label: "Signing key", Help: "the key that verifies Tripleseat's webhooks, which are rejected without it"},
		},
		Limits:  event.Limits{PerSecond: 5}, // the events endpoint allows 10, and an attempt makes two requests
		Samples: sample.Events(sends...),
	}
}

// tripleseatTokenLife is the lifetime of an access token ("API Authentication").
const tripleseatTokenLife = 7200 * time.Second

// connect reads the settings and secrets. The owner variable coupleId, if set, assigns webhooks to a wedding.
func connect(f *settings.Form, in *event.Integration) contract.Connection {
	client := f.Matching("client_id", `^[!-~]{1,200}$`, "a valid client UID; copy it again")
	c := &tripleseatConn{
		eventID:  f.Matching("event_id", idPattern, "a numeric event ID"),
		coupleID: in.Owner[payload.CoupleID],
		base:     strings.TrimSuffix(f.Address("base_url"), "/"),
		keys:     f.Secret("signing_key", settings.CheckToken),
	}
	c.format = newFormat(c.eventID)
	c.tokens = oauth.New(c.base+"/oauth2/token", client, settings.First(f.Secret("client_secret", settings.CheckToken)), tripleseatTokenLife)
	c.tokens.Authorize(settings.First(f.Secret("refresh_token", oauth.CheckAuthorization)))
	return c
}

// UseTokenSource makes the connection share its tokens through source.
func (c *tripleseatConn) UseTokenSource(source grant.TokenSource) { c.tokens.UseSource(source) }

// tripleseatConn is Tripleseat bound to one integration.
type tripleseatConn struct {
	eventID  string // from the settings; it may be empty
	format   *record.Format
	coupleID string // empty if unknown
	base     string
	keys     []event.Secret // webhook signing keys, the current one first
	tokens   *oauth.Tokens
}

// tripleseatBody is the stored form of a delivery. Call chooses the URL.
type tripleseatBody struct {
	ID       string          `json:"id,omitempty"` // if empty, the event_id setting is used
	Event    tripleseatEvent `json:"event"`
	Test     bool            `json:"test,omitempty"`
	Previous string          `json:"previous,omitempty"` // the start before the event, which the wedding may never have had
}

// tripleseatEvent holds the event fields that wedsync updates ("Events API"). Times are local to the venue.
type tripleseatEvent struct {
	Name       string `json:"name,omitempty"`
	Start      string `json:"event_start,omitempty"` // MM/DD/YYYY hh:mm AM
	End        string `json:"event_end,omitempty"`
	GuestCount *int   `json:"guest_count,omitempty"`
	SetupTime  *int   `json:"setup_time,omitempty"` // minutes before the start
}

const tripleseatTime = "01/02/2006 03:04 PM"

// Encode returns the event's own values, which are written only if there is no wedding to write.
func (c *tripleseatConn) Encode(ev *event.Event) (json.RawMessage, error) {
	b := tripleseatBody{Test: ev.Test}
	p, err := payload.Read(ev)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(sends, ev.Type) {
		return nil, contract.ErrUnsupported
	}
	switch ev.Type {
	case event.TypeWeddingDateChanged, event.TypeTimelineUpdated, event.TypeEventDetails:
		err = b.Event.times(p)
		b.Previous = p.Scalar(payload.PreviousCeremonyTime)
	}
	statesGuests := ev.Type == event.TypeGuestCountChanged || ev.Type == event.TypeEventDetails
	if err == nil && statesGuests && p.Has(payload.GuestCount) {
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
	}
	return payload.WriteJSON(b)
}

// times sets the fields for a payload's times. It leaves out those that Tripleseat cannot hold, such as a date without a time.
func (e *tripleseatEvent) times(p payload.Object) error {
	given := map[string]time.Time{}
	for _, field := range []string{payload.CeremonyTime, payload.EndTime, payload.SetupTime} {
		if !p.Has(field) {
			continue
		}
		m, err := p.NeedMoment(field)
		if err != nil {
			return err
		}
		if !m.AllDay {
			given[field] = m.Time
		}
	}
	start, ok := given[payload.CeremonyTime]
	if !ok {
		return nil
	}
	start = start.In(cmp.Or(fact.Location(p.Scalar("timeZone")), start.Location()))
	e.Start = start.Format(tripleseatTime)
	if end, ok := given[payload.EndTime]; ok {
		e.End = end.In(start.Location()).Format(tripleseatTime)
	}
	if ahead := start.Sub(given[payload.SetupTime]); ahead >= 0 && ahead <= day {
		e.SetupTime = new(int(ahead.Minutes()))
	}
	return nil
}

// Call builds the request for an event's own values. A test only reads, because every event at the venue is a real booking.
func (c *tripleseatConn) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	var stored tripleseatBody
	if err := json.Unmarshal(d.Body, &stored); err != nil {
		return nil, errors.New("the stored body is not a Tripleseat event; it was not written by this adapter")
	}
	id := cmp.Or(stored.ID, c.eventID)
	switch {
	case stored.Test:
		return c.Probe(now)
	case stored.Event == tripleseatEvent{}:
		return nil, fmt.Errorf("%w: the request depends on the wedding and its booking", contract.ErrUnsupported)
	case id == "":
		return nil, &contract.EncodeError{Field: payload.VenueEventID, Reason: "is missing, so the event can reach only the booking that its wedding is linked to"}
	}
	return c.update(d, id, payload.MustJSON(tripleseatBody{Event: stored.Event})), nil
}

// update builds a PUT request for an event. It is idempotent, so the delivery ID is sent only for logging.
func (c *tripleseatConn) update(d *event.Delivery, id string, body []byte) *event.Call {
	return &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodPut, URL: c.base + "/v1/events/" + id + ".json", Body: body,
		Header: http.Header{
			"Content-Type": {"application/json"}, "Accept": {"application/json"},
			protocol.HeaderDeliveryID: {d.ID}, protocol.HeaderEventID: {d.EventID}, protocol.HeaderEventType: {d.EventType},
		},
	}}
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
	if errors.Is(a.Err, record.ErrNotLinked) {
		return contract.Verdict{Kind: contract.KindDead, Reason: record.ReasonNotLinked, Detail: a.Err.Error()}
	}
	v := protocol.ByStatus(a)
	if errors.Is(a.Err, errNoEvent) || v.Kind == contract.KindDelivered && bytes.HasPrefix(bytes.TrimSpace(a.Body), []byte("<")) {
		v = contract.Verdict{Kind: contract.KindRetry, Fault: true, Reason: "unexpected_answer"} // a login page or a proxy's page
	}
	if v.Kind != contract.KindDelivered && v.Detail == "" {
		v.Detail = protocol.Detail(string(a.Body), c.tokens.Secret.Reveal())
	}
	return v
}
