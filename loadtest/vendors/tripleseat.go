package vendors

import (
	"cmp"
	"context"
	"crypto/hmac"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/actors/event"
)

// Tripleseat simulates a venue's account at Tripleseat: OAuth 2.0, the Events API and webhooks. It starts with one event, which has no
// times yet, so that it can be any wedding's.
type Tripleseat struct {
	*web
	accessTokens
	client, clientSecret, signing string
	limits                        *rateLimit // nil without Config.RateLimits

	mu         sync.Mutex
	grants     int    // the total number of grants
	validGrant string // the single-use code or refresh token that is currently valid
	events     map[string]TripleseatEvent
	changes    []Webhook // see TakeChanges
	reads      int
	readStatus int // see FailReads
}

var _ Sender = (*Tripleseat)(nil)

const (
	tripleseatEvent     = "61680687"
	tripleseatTokenLife = 7200 * time.Second
	tripleseatClock     = "01/02/2006 03:04 PM" // MM/DD/YYYY hh:mm AM
)

// StartTripleseat starts the simulator. ctx applies only to startup.
func StartTripleseat(ctx context.Context, cfg Config) (*Tripleseat, error) {
	sample := sampleTripleseatEvent()
	blank := TripleseatEvent{Name: sample.Name, Start: time.Time{}.In(sample.Start.Location())}
	v := &Tripleseat{
		web: newWeb("tripleseat", cfg), limits: newRateLimit(cfg, 10, 10, 0, 0),
		client: secret("tripleseat", "client"), clientSecret: secret("tripleseat", "client_secret"),
		signing: secret("tripleseat", "signing"), events: map[string]TripleseatEvent{tripleseatEvent: blank},
	}
	v.route("POST /oauth2/token", endpoint{take: v.grant, fail: tripleseatFailure, probe: true})
	v.route("GET /v1/sites.json", endpoint{take: v.sites, fail: tripleseatFailure, probe: true})
	v.direct("GET /v1/events/{file}", func(req *http.Request) reply { return v.serveEvent(req, nil) }) // faults apply to the write
	v.route("PUT /v1/events/{file}", endpoint{read: readWedsync, take: v.serveEvent, fail: tripleseatFailure})
	return listen(ctx, v.web, v)
}

// Integration returns an integration for the simulator's first event, and its secrets.
func (v *Tripleseat) Integration(id string) (event.Integration, event.Secrets) {
	in := v.integrationOf(id, "Tripleseat", event.VenueManagement, map[string]any{
		"base_url": v.url, "client_id": v.client, "event_id": tripleseatEvent,
	})
	return in, event.Secrets{"client_secret": {event.SecretOf(v.clientSecret)}, "signing_key": {event.SecretOf(v.signing)}}
}

// AuthorizedIntegration returns an integration that a venue admin has just authorized, and its secrets.
func (v *Tripleseat) AuthorizedIntegration(id string) (event.Integration, event.Secrets) {
	in, secrets := v.Integration(id)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.validGrant = uuid.New().String()
	secrets["refresh_token"] = []event.Secret{event.SecretOf(tripleseatRedirect + "?code=" + v.validGrant + "&state=x")}
	return in, secrets
}

const tripleseatRedirect = "https://studio.example/connected"

// Grants returns the number of access tokens issued.
func (v *Tripleseat) Grants() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.grants
}

// RefreshToken returns the refresh token that the next grant needs.
func (v *Tripleseat) RefreshToken() string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.validGrant
}

// SetRefreshToken makes the simulator accept a refresh token that an earlier one has issued.
func (v *Tripleseat) SetRefreshToken(token string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.validGrant = token
}

func readWedsync(h http.Header, r *Receipt) {
	r.ID, r.EventID, r.EventType = h.Get("Wedsync-Delivery-Id"), h.Get("Wedsync-Event-Id"), h.Get("Wedsync-Event-Type")
}

func (v *Tripleseat) grant(req *http.Request, body []byte) reply {
	form, err := url.ParseQuery(string(body))
	switch {
	case err != nil || req.Header.Get("Content-Type") != "application/x-www-form-urlencoded":
		return tripleseatRefusal(http.StatusBadRequest, "invalid_request", "The request is not a form")
	case form.Get("client_id") != v.client || !hmac.Equal([]byte(form.Get("client_secret")), []byte(v.clientSecret)):
		return tripleseatRefusal(http.StatusUnauthorized, "invalid_client", "Client authentication failed")
	}
	granted := map[string]any{"created_at": v.cfg.Now().Unix()}
	v.mu.Lock()
	defer v.mu.Unlock()
	given := form.Get("refresh_token")
	switch form.Get("grant_type") {
	case "client_credentials":
	case "authorization_code":
		if given = form.Get("code"); form.Get("redirect_uri") != tripleseatRedirect {
			given = ""
		}
		fallthrough
	case "refresh_token":
		if given == "" || given != v.validGrant {
			return tripleseatRefusal(http.StatusBadRequest, "invalid_grant", "The provided authorization grant is invalid, expired or revoked")
		}
		v.validGrant = uuid.New().String()
		granted["refresh_token"] = v.validGrant
	default:
		return tripleseatRefusal(http.StatusBadRequest, "unsupported_grant_type", "The authorization grant type is not supported")
	}
	maps.Copy(granted, v.issue(v.cfg.Now(), tripleseatTokenLife))
	v.grants++
	return jsonReply(http.StatusOK, granted)
}

func (v *Tripleseat) hasValidToken(req *http.Request) bool {
	return v.valid(strings.TrimPrefix(req.Header.Get("Authorization"), "Bearer "), v.cfg.Now())
}

func (v *Tripleseat) sites(req *http.Request, _ []byte) reply {
	if !v.hasValidToken(req) {
		return tripleseatFailure(http.StatusUnauthorized, "")
	}
	return jsonReply(http.StatusOK, []any{map[string]any{"site": map[string]any{"id": 4, "name": "Château de Vaux"}}})
}

// checkTripleseat checks the fields that the Events API documents.
func checkTripleseat(fields map[string]any) error {
	if len(fields) == 0 {
		return errors.New("event is missing")
	}
	for name, value := range fields {
		switch name {
		case "name":
			if text, _ := value.(string); text == "" {
				return errors.New("name is required")
			}
		case "guest_count", "setup_time":
			if err := isCount(fields, name); err != nil {
				return err
			}
		case "event_start", "event_end":
			text, _ := value.(string)
			if _, err := time.Parse(tripleseatClock, text); err != nil {
				return fmt.Errorf("%s: %v is not MM/DD/YYYY hh:mm AM", name, value)
			}
		default:
			return fmt.Errorf("%s is not known", name)
		}
	}
	return nil
}

// tripleseatFailure returns an error response. The body is a guess, because Tripleseat does not document it.
func tripleseatFailure(status int, code string) reply {
	status = cmp.Or(status, http.StatusInternalServerError)
	r := tripleseatRefusal(status, code, http.StatusText(status))
	if status == http.StatusTooManyRequests {
		return r.retryAfter(time.Second)
	}
	return r
}

func tripleseatRefusal(status int, code, words string) reply {
	body := map[string]string{"error_description": words}
	if code != "" {
		body["error"] = code
	}
	return jsonReply(status, body)
}

// Send posts a webhook. w.Type is the trigger, and w.Data overrides the fields of a sample event. Unless TakeChanges has returned
// the webhook, the stored event changes as it says.
func (v *Tripleseat) Send(ctx context.Context, to string, w Webhook) ([]Sent, error) {
	of := sampleTripleseatEvent().fields(tripleseatEvent)
	of["updated_at"] = v.cfg.Now().Format("1/2/2006 3:04 PM")
	maps.Copy(of, w.Data)
	body, err := json.Marshal(map[string]any{"webhook_trigger_type": w.Type, "message": "Event changed", "event": of})
	if err != nil {
		return nil, fmt.Errorf("tripleseat: encode the webhook: %w", err)
	}
	if _, taken := w.Data["event_date"]; !taken {
		v.enact(w.Type, of)
	}
	id := cmp.Or(w.ID, "ts_"+uuid.New().String()) // only returned to the caller; Tripleseat's webhooks have no ID
	var header http.Header                        // a retry repeats the same headers
	return v.sendSigned(ctx, to, id, body, func(at time.Time, wrong string) http.Header {
		if header == nil {
			stamp := strconv.FormatInt(at.Unix(), 10)
			header = http.Header{"X-Signature": {"t=" + stamp + ",v1=" + hexMAC(v.signing+wrong, stamp+"."+string(body))}}
		}
		return header
	})
}

// Webhooks returns a realistic webhook of each type that the adapter accepts.
func (v *Tripleseat) Webhooks() []Webhook {
	return []Webhook{
		{Type: "CREATE_EVENT"},
		{Type: "STATUS_CHANGE_EVENT", Data: map[string]any{"status": "DEFINITE"}},
		{Type: "STATUS_CHANGE_EVENT", Data: map[string]any{"status": "CLOSED"}},
		{Type: "STATUS_CHANGE_EVENT", Data: map[string]any{"status": "LOST"}},
		{Type: "CHANGE_EVENT_DATETIME", Data: map[string]any{
			"event_start_iso8601": "2026-09-05T15:30:00+02:00", "event_end_iso8601": "2026-09-05T23:00:00+02:00",
		}},
		{Type: "CHANGE_EVENT_GUEST_COUNTS", Data: map[string]any{"guest_count": 118}},
	}
}
