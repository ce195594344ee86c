package vendors

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"
	"uuid"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// signedService simulates a vendor without an API of its own, using Standard Webhooks in both directions. It
// signs and verifies with the specification's reference library, independently of the code under test.
type signedService struct {
	*web
	title    string
	category event.Category
	check    func(body map[string]any) error // validates a request body
	clients  *clients                        // nil if the vendor does not accept profiles
	records  *bridgeRecords                  // nil if the vendor keeps none
	verify   *standardwebhooks.Webhook       // has the key for incoming requests
}

// secret returns a secret that is the same on every start.
func secret(name, use string) string {
	sum := sha256.Sum256([]byte("wedsync simulator " + name + " " + use))
	return base64.RawURLEncoding.EncodeToString(sum[:24])
}

func webhookSecret(name, use string) string {
	sum := sha256.Sum256([]byte("wedsync simulator " + name + " " + use))
	return "whsec_" + base64.StdEncoding.EncodeToString(sum[:])
}

func webhookKey(name, use string) *standardwebhooks.Webhook {
	return must.Get(standardwebhooks.NewWebhook(webhookSecret(name, use))) // the secret is always well-formed
}

const signedPath = "/webhooks/wedding"

// startSigned starts a simulator. outer wraps it in the vendor's exported type.
func startSigned[V Vendor](ctx context.Context, name, title string, category event.Category, cfg Config, check func(map[string]any) error, outer func(*signedService) V) (V, error) {
	v := &signedService{web: newWeb(name, cfg), title: title, category: category, check: check, verify: webhookKey(name, "signing")}
	v.route("POST "+signedPath, endpoint{read: v.read, take: v.take, fail: signedFailure})
	return listen(ctx, v.web, outer(v))
}

// Integration returns an integration for this simulator, and its secrets.
func (v *signedService) Integration(id string) (event.Integration, event.Secrets) {
	in := v.integrationOf(id, v.title, v.category, map[string]any{"url": v.url + signedPath})
	return in, event.Secrets{"signing": {event.SecretOf(webhookSecret(v.name, "signing"))}, "webhook": {event.SecretOf(webhookSecret(v.name, "webhook"))}}
}

func (v *signedService) read(h http.Header, r *Receipt) {
	r.ID, r.EventID, r.EventType = h.Get("Webhook-Id"), h.Get("Wedsync-Event-Id"), h.Get("Wedsync-Event-Type")
}

func (v *signedService) take(req *http.Request, body []byte) reply {
	if err := v.checkSignature(body, req.Header); err != nil {
		return signedError(http.StatusUnauthorized, "signature_invalid", err)
	}
	var b map[string]any
	err := json.Unmarshal(body, &b)
	profile := v.clients != nil && req.Header.Get("Wedsync-Event-Type") == profileType
	check := v.check
	if profile {
		check = checkClient
	}
	switch err = cmp.Or(err, checkMedia(req.Header.Get("Content-Type"), b), check(b)); {
	case err != nil:
		return signedError(http.StatusUnprocessableEntity, "invalid_body", err)
	case profile:
		return v.clients.take(req.Header.Get("Webhook-Id"), b)
	case v.records != nil:
		v.records.enter(b)
	}
	return reply{status: http.StatusNoContent, taken: true}
}

// signatureTolerance is the reference library's limit on the age of a signature.
const signatureTolerance = 5 * time.Minute

// checkSignature accepts a timestamp that is recent on the simulator's clock, or in real time, which is all that the library knows.
func (v *signedService) checkSignature(body []byte, h http.Header) error {
	seconds, err := strconv.ParseInt(h.Get(standardwebhooks.HeaderWebhookTimestamp), 10, 64)
	if err == nil && v.cfg.Now().Sub(time.Unix(seconds, 0)).Abs() <= signatureTolerance {
		return v.verify.VerifyIgnoringTimestamp(body, h)
	}
	return v.verify.Verify(body, h)
}

// checkMedia checks that the content type matches the body. CloudEvents have their own content type.
func checkMedia(media string, b map[string]any) error {
	want := "application/json"
	if missing(b, "specversion") == nil {
		want = "application/cloudevents+json"
	}
	if media != want {
		return fmt.Errorf("the content type is %q, not %s", media, want)
	}
	return nil
}

func signedError(status int, code string, err error) reply {
	return jsonReply(status, map[string]string{"error": code, "message": err.Error()})
}

func signedFailure(status int, code string) reply {
	status = cmp.Or(status, http.StatusInternalServerError)
	return signedError(status, cmp.Or(code, "http_"+strconv.Itoa(status)), errors.New(http.StatusText(status)))
}

// Send posts a signed webhook {type, timestamp, data}.
func (v *signedService) Send(ctx context.Context, to string, w Webhook) ([]Sent, error) {
	w.ID = cmp.Or(w.ID, "msg_"+uuid.New().String())
	body, err := json.Marshal(map[string]any{
		"type": w.Type, "timestamp": v.cfg.Now().UTC().Format(time.RFC3339), "data": w.Data,
	})
	if err != nil {
		return nil, fmt.Errorf("%s: encode the webhook: %w", v.name, err)
	}
	return v.sendSigned(ctx, to, w.ID, body, func(at time.Time, wrong string) http.Header {
		signature, _ := webhookKey(v.name, "webhook"+wrong).Sign(w.ID, at, body) // it never fails
		h := http.Header{}
		h.Set(standardwebhooks.HeaderWebhookID, w.ID)
		h.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(at.Unix(), 10))
		h.Set(standardwebhooks.HeaderWebhookSignature, signature)
		return h
	})
}

// missing returns an error for the first field that is not a non-empty string.
func missing(data map[string]any, fields ...string) error {
	for _, f := range fields {
		if s, ok := data[f].(string); !ok || s == "" {
			return fmt.Errorf("%s is missing", f)
		}
	}
	return nil
}

// isTime checks that a field, if it has a value, is an RFC 3339 time.
func isTime(data map[string]any, field string) error {
	v := data[field]
	if v == nil {
		return nil
	}
	s, _ := v.(string)
	if _, err := time.Parse(time.RFC3339, s); err != nil {
		return fmt.Errorf("%s: %v is not an RFC 3339 time", field, v)
	}
	return nil
}

// isMoment is like isTime, and also accepts a date.
func isMoment(data map[string]any, field string) error {
	s, _ := data[field].(string)
	if _, err := time.Parse(time.DateOnly, s); err == nil {
		return nil
	}
	return isTime(data, field)
}
