package vendors

import (
	"cmp"
	"context"
	"crypto/hmac"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
)

// WhatsApp simulates the WhatsApp Business Cloud API for one number. It accepts texts and templates, and sends
// statuses and messages with Meta's JSON escaping.
type WhatsApp struct {
	*web
	token, appSecret, verifyToken string
	limits                        *rateLimit // nil without Config.RateLimits
}

var _ Sender = (*WhatsApp)(nil)

const (
	whatsAppNumberID  = "106540352242922"
	whatsAppRecipient = "+33612345678"
	whatsAppVersion   = "v24.0"
)

// StartWhatsApp starts the simulator. ctx applies only to startup.
func StartWhatsApp(ctx context.Context, cfg Config) (*WhatsApp, error) {
	v := &WhatsApp{
		web: newWeb("whatsapp", cfg), limits: newRateLimit(cfg, 80, 80, 6*time.Second, 45),
		token: secret("whatsapp", "token"), appSecret: secret("whatsapp", "app"), verifyToken: secret("whatsapp", "verify"),
	}
	at := "/" + whatsAppVersion + "/" + whatsAppNumberID
	v.route("POST "+at+"/messages", endpoint{read: readWhatsApp, take: v.take, fail: whatsAppFailure, later: v.failLater})
	v.route("GET "+at, endpoint{take: v.probe, fail: whatsAppFailure, probe: true})
	v.route("/", endpoint{probe: true, fail: whatsAppFailure, take: func(*http.Request, []byte) reply {
		return whatsAppError(http.StatusBadRequest, 100, "Unsupported request: the path has no such object")
	}})
	return listen(ctx, v.web, v)
}

// Integration returns an integration for this simulator, and its secrets.
func (v *WhatsApp) Integration(id string) (event.Integration, event.Secrets) {
	in := v.integrationOf(id, "WhatsApp Business", event.WhatsAppBusiness, map[string]any{
		"phone_number_id": whatsAppNumberID, "to": whatsAppRecipient, "base_url": v.url, "version": whatsAppVersion,
	})
	return in, event.Secrets{
		"access_token": {event.SecretOf(v.token)},
		"app_secret":   {event.SecretOf(v.appSecret)},
		"verify_token": {event.SecretOf(v.verifyToken)},
	}
}

func readWhatsApp(_ http.Header, r *Receipt) {
	var m struct {
		Callback string `json:"biz_opaque_callback_data"`
	}
	if json.Unmarshal(r.Body, &m) == nil {
		r.ID, _, _ = strings.Cut(m.Callback, ".") // the rest of the reference is opaque to the vendor
	}
}

// failLater sends a "failed" status for a message.
func (v *WhatsApp) failLater(ctx context.Context, to string, body []byte, code string) error {
	var m whatsAppMessage
	if err := json.Unmarshal(body, &m); err != nil {
		return err
	}
	n, err := strconv.Atoi(code)
	if err != nil {
		return fmt.Errorf("code %q is not a number", code)
	}
	_, err = v.Send(ctx, to, Webhook{Type: "status", Data: map[string]any{
		"status": "failed", "recipient_id": strings.TrimPrefix(m.To, "+"), "recipient_user_id": m.User, "biz_opaque_callback_data": m.Callback,
		"errors": []any{map[string]any{"code": n, "title": "simulated", "message": "simulated", "error_data": map[string]string{"details": "simulated"}}},
	}})
	return err
}

func (v *WhatsApp) authorised(req *http.Request) bool {
	return hmac.Equal([]byte(req.Header.Get("Authorization")), []byte("Bearer "+v.token))
}

func (v *WhatsApp) probe(req *http.Request, _ []byte) reply {
	if !v.authorised(req) {
		return whatsAppFailure(http.StatusUnauthorized, "190")
	}
	return jsonReply(http.StatusOK, map[string]string{"id": whatsAppNumberID})
}

func (v *WhatsApp) take(req *http.Request, body []byte) reply {
	if !v.authorised(req) {
		return whatsAppFailure(http.StatusUnauthorized, "190")
	}
	var m whatsAppMessage
	if err := json.Unmarshal(body, &m); err != nil {
		return whatsAppError(http.StatusBadRequest, 100, "The body is not JSON: "+err.Error())
	}
	if code, details := m.check(); code != 0 {
		return whatsAppError(http.StatusBadRequest, code, details)
	}
	switch v.limits.allow(v.cfg.Now, m.To+m.User) {
	case tooMany:
		return whatsAppFailure(http.StatusTooManyRequests, "130429")
	case tooManyForOne:
		return whatsAppFailure(http.StatusBadRequest, "131056")
	}
	sent := map[string]string{"id": "wamid." + randomHex()}
	if m.Type == "template" {
		sent["message_status"] = "accepted"
	}
	contact := map[string]string{"input": m.To, "wa_id": strings.TrimPrefix(m.To, "+")}
	if m.To == "" {
		contact = map[string]string{"input": m.User, "user_id": m.User}
	}
	return takenReply(http.StatusOK, map[string]any{
		"messaging_product": "whatsapp",
		"contacts":          []map[string]string{contact},
		"messages":          []map[string]string{sent},
	})
}

type whatsAppMessage struct {
	Product   string `json:"messaging_product"`
	Recipient string `json:"recipient_type"`
	To        string `json:"to"`
	User      string `json:"recipient"`
	Type      string `json:"type"`
	Callback  string `json:"biz_opaque_callback_data"`
	Text      *struct {
		Body string `json:"body"`
	} `json:"text"`
	Interactive *struct {
		Type   string
		Body   struct{ Text string }
		Action struct {
			Buttons []struct {
				Type  string
				Reply struct{ ID, Title string }
			}
		}
	} `json:"interactive"`
	Template *struct {
		Name     string `json:"name"`
		Language struct {
			Code string `json:"code"`
		} `json:"language"`
		Components []struct {
			Type       string `json:"type"`
			SubType    string `json:"sub_type"`
			Parameters []struct {
				Payload string `json:"payload"`
				Type    string `json:"type"`
				Text    string `json:"text"`
			} `json:"parameters"`
		} `json:"components"`
	} `json:"template"`
}

// badParameter matches what a template parameter must not contain: a newline, a tab or five consecutive spaces.
var badParameter = regexp.MustCompile("[\n\r\t]| {5}")

var whatsAppUser = regexp.MustCompile(`^[A-Z]{2}\.(ENT\.)?[0-9A-Za-z]{1,128}$`)

var phoneNumber = regexp.MustCompile(`^\+?[1-9][0-9]{6,14}$`)

// check returns Meta's error code for an invalid message, or 0.
func (m *whatsAppMessage) check() (code int, details string) {
	strayTemplate := m.Type == "text" && m.Template != nil
	strayText := m.Type == "template" && m.Text != nil
	switch {
	case m.Product != "whatsapp":
		return 100, "messaging_product must be whatsapp"
	case m.Recipient != "" && m.Recipient != "individual":
		return 131009, "recipient_type must be individual"
	case m.To == "" && m.User == "":
		return 131008, "to is missing"
	case m.To == "" && !whatsAppUser.MatchString(m.User):
		return 131009, "recipient is not a user id"
	case m.To != "" && !phoneNumber.MatchString(m.To):
		return 131009, "to is not a phone number"
	case len(m.Callback) > 512:
		return 100, "biz_opaque_callback_data has more than 512 characters"
	case strayTemplate || strayText:
		return 100, "there is content of another type"
	case m.Type == "text" && m.Text != nil:
		return m.checkText()
	case m.Type == "template" && m.Template != nil:
		return m.checkTemplate()
	case m.Type == "interactive" && m.Interactive != nil:
		return m.checkInteractive()
	case m.Type == "text" || m.Type == "template" || m.Type == "interactive":
		return 131008, m.Type + " is missing"
	}
	return 131051, fmt.Sprintf("type %q is not supported", m.Type)
}

func (m *whatsAppMessage) checkText() (int, string) {
	if n := utf8.RuneCountInString(m.Text.Body); n == 0 || n > 4096 {
		return 100, fmt.Sprintf("text.body has %d characters; 1 to 4096 are allowed", n)
	}
	return 0, ""
}

func (m *whatsAppMessage) checkInteractive() (int, string) {
	i := m.Interactive
	n := utf8.RuneCountInString(i.Body.Text)
	badBody := n == 0 || n > 1024
	badButtons := len(i.Action.Buttons) == 0 || len(i.Action.Buttons) > 3
	if i.Type != "button" || badBody || badButtons {
		return 131009, "an interactive message needs the type button, a body of 1 to 1024 characters and 1 to 3 buttons"
	}
	for _, b := range i.Action.Buttons {
		n := utf8.RuneCountInString(b.Reply.Title)
		badTitle := n == 0 || n > 20
		badID := b.Reply.ID == "" || len(b.Reply.ID) > 256
		if b.Type != "reply" || badTitle || badID {
			return 131009, "a button needs the type reply, a title of 1 to 20 characters and an id of 1 to 256"
		}
	}
	return 0, ""
}

func (m *whatsAppMessage) checkTemplate() (int, string) {
	t := m.Template
	if t.Name == "" || t.Language.Code == "" {
		return 131008, "template.name and template.language.code must be given"
	}
	total := 0
	for _, c := range t.Components {
		for _, p := range c.Parameters {
			switch {
			case c.SubType == "quick_reply":
				if p.Type != "payload" || p.Payload == "" || len(p.Payload) > 128 {
					return 132012, "a quick reply needs a payload of 1 to 128 characters"
				}
			case p.Type != "text":
				return 132012, fmt.Sprintf("parameter of type %q; the template has text", p.Type)
			case p.Text == "":
				return 131008, "a parameter's text is missing"
			case badParameter.MatchString(p.Text):
				return 132005, "a parameter has a new line, a tab or more than four spaces in a row"
			}
			total += utf8.RuneCountInString(p.Text)
		}
	}
	if total > 1024 {
		return 132005, "the body is longer than 1024 characters"
	}
	return 0, ""
}

func whatsAppError(status, code int, details string) reply {
	return jsonReply(status, map[string]any{"error": map[string]any{
		"message": fmt.Sprintf("(#%d) %s", code, details), "type": "OAuthException", "code": code,
		"error_data": map[string]string{"messaging_product": "whatsapp", "details": details},
		"fbtrace_id": "A" + randomHex()[:20],
	}})
}

// whatsAppFailure returns a Graph API error. If the status or the code is missing, it is derived from the other.
func whatsAppFailure(status int, code string) reply {
	n, err := strconv.Atoi(code)
	if err != nil {
		n = cmp.Or(map[int]int{400: 100, 401: 190, 403: 10, 404: 100, 429: 130429, 500: 131000, 503: 131016}[status], 131000)
	}
	byCode := map[int]int{0: 401, 190: 401, 4: 429, 80007: 429, 130429: 429, 131000: 500, 2: 503, 131016: 503, 131057: 503, 133004: 503}
	return whatsAppError(cmp.Or(status, byCode[n], http.StatusBadRequest), n, "simulated")
}

// Handshake verifies a webhook URL, as Meta does when an admin enters one.
func (v *WhatsApp) Handshake(ctx context.Context, to string) error {
	challenge := strconv.FormatInt(v.cfg.Now().UnixNano(), 10)
	query := url.Values{"hub.mode": {"subscribe"}, "hub.challenge": {challenge}, "hub.verify_token": {v.verifyToken}}
	sent, err := v.request(ctx, http.MethodGet, to+"?"+query.Encode(), http.Header{}, nil)
	if err == nil && (sent.Status != http.StatusOK || string(sent.Body) != challenge) {
		err = fmt.Errorf("whatsapp: the URL responded with %d %.200q instead of the challenge", sent.Status, sent.Body)
	}
	return err
}

// Send posts a webhook for the "messages" field. For the type "status", w.Data holds fields such as id, status
// and recipient_id. For the type "message", it holds from, text and name. For "button", a template's quick
// reply, and for "interactive", it also holds the button's payload. For "audio", a voice note, it holds the media's id.
func (v *WhatsApp) Send(ctx context.Context, to string, w Webhook) ([]Sent, error) {
	w.ID = cmp.Or(w.ID, "wamid."+randomHex())
	item := map[string]any{"id": w.ID, "timestamp": strconv.FormatInt(v.cfg.Now().Unix(), 10)}
	value := map[string]any{
		"messaging_product": "whatsapp",
		"metadata":          map[string]string{"display_phone_number": "33155512345", "phone_number_id": whatsAppNumberID},
	}
	switch w.Type {
	case "status":
		maps.Copy(item, w.Data)
		value["statuses"] = []any{item}
	case "message", "button", "interactive", "audio":
		kind := strings.Replace(w.Type, "message", "text", 1)
		item["from"], item["type"], item[kind] = w.Data["from"], kind, map[string]map[string]any{
			"text":        {"body": w.Data["text"]},
			"audio":       {"id": w.Data["id"], "mime_type": "audio/ogg; codecs=opus", "voice": true},
			"button":      {"text": w.Data["text"], "payload": w.Data["payload"]},
			"interactive": {"type": "button_reply", "button_reply": map[string]any{"title": w.Data["text"], "id": w.Data["payload"]}},
		}[kind]
		value["messages"] = []any{item}
		value["contacts"] = []any{map[string]any{"wa_id": w.Data["from"], "profile": map[string]any{"name": w.Data["name"]}}}
	default:
		return nil, fmt.Errorf("whatsapp: webhook type %q is not one of status, message, button, interactive, audio", w.Type)
	}
	body, err := json.Marshal(map[string]any{"object": "whatsapp_business_account", "entry": []any{map[string]any{
		"id": "102290129340398", "changes": []any{map[string]any{"field": "messages", "value": value}},
	}}})
	if err != nil {
		return nil, fmt.Errorf("whatsapp: encode the webhook: %w", err)
	}
	body = escapeUnicode(body)
	return v.sendSigned(ctx, to, w.ID, body, func(_ time.Time, wrong string) http.Header {
		return http.Header{"X-Hub-Signature-256": {"sha256=" + hexMAC(v.appSecret+wrong, string(body))}}
	})
}

// escapeUnicode escapes JSON as Meta does: non-ASCII characters as lowercase \uXXXX, and a slash as \/.
func escapeUnicode(body []byte) []byte {
	var b strings.Builder
	for _, r := range string(body) {
		switch {
		case r == '/':
			b.WriteString(`\/`)
		case r < utf8.RuneSelf:
			b.WriteRune(r)
		default:
			for _, unit := range utf16.AppendRune(nil, r) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		}
	}
	return []byte(b.String())
}

// Webhooks returns a realistic webhook of each type that the vendor sends.
func (v *WhatsApp) Webhooks() []Webhook {
	return []Webhook{
		{Type: "status", Data: map[string]any{
			"status": "delivered", "recipient_id": "33612345678", "biz_opaque_callback_data": "dlv_0123456789abcdef0123456789abcdef",
		}},
		{Type: "message", Data: map[string]any{
			"from": "33612345678", "name": "Amélie", "text": "Parfait, à 16 h alors 🎉 <3",
		}},
		{Type: "audio", Data: map[string]any{"from": "33612345678", "name": "Amélie", "id": "1003383421387256"}},
	}
}
