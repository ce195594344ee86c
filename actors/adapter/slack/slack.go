// Package slack posts Block Kit messages, either to an incoming webhook (docs.slack.dev, "Sending messages using incoming
// webhooks") or by chat.postMessage with a bot token, and reads Slack's events and button presses.
package slack

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

func init() {
	contract.Register(&settings.Addresser{Description: describe(), Read: connect, Check: checkRecipient})
}

var (
	_ contract.Digester = (*slackConn)(nil)
	_ contract.Receiver = (*slackConn)(nil)
	_ contract.Prober   = (*slackBot)(nil)
)

func describe() contract.Description {
	return contract.Description{
		Vendor:   "slack",
		Name:     "Slack",
		Icon:     contract.Icon{Color: "#c9417f", Picture: "M3.500 4h11v8H9l-3 3v-3H3.500zM17 8.500h3.500v8H18v3l-3-3h-4v-1"},
		Category: event.SlackNotifications,
		Reach:    contract.Reach{Kind: "slack", Name: "Slack", Address: event.AddressChannel, Setting: "channel", Rank: 40, Weddings: 7},
		Documented: "Everything, at docs.slack.dev: incoming webhooks, chat.postMessage, Block Kit, " +
			"the Events API and request signing.",
		Receives: []string{event.TypeMessageReceived, event.TypeMessageEdited, event.TypeMessageDeleted, event.TypeReactionReceived},
		Settings: []contract.Field{
			{Name: "channel", Seldom: true, Label: "Channel ID", Example: "C024BE91L", Help: "the channel to post to when using a bot token; an incoming webhook has a fixed channel"},
			rendering.LanguageField(),
			rendering.TimeZoneField(),
			{Name: "base_url", Label: "API address", Default: "https://slack.com/api", Help: "change this only to use a test server"},
		},
		Secrets: []contract.Field{
			{Name: "webhook_url", Label: "Incoming webhook URL", Example: "https://hooks.slack.com/services/T000/B000/XXXX", Help: "the URL to post messages to; enter either this or a bot token"},
			{Name: "bot_token", Seldom: true, Label: "Bot User OAuth Token", Example: "xoxb-...", Help: "a token with the chat:write scope; enter either this or an incoming webhook URL"},
			{Name: "signing_secret", Seldom: true, Label: "Signing Secret", Help: "the key that verifies Events API webhooks, which are rejected without it"},
		},
		// "Generally 1 message per second per channel, short bursts allowed."
		Limits:  event.Limits{PerSecond: 1, Burst: 3},
		Samples: sample.Events(sample.NoticeTypes()...),
	}
}

// slackChannel matches a channel name, or the ID of a channel, conversation or user.
var slackChannel = regexp.MustCompile(`^(#[^\s#@.A-Z]{1,80}|[CDGUW][A-Z0-9]{2,30})$`)

// checkRecipient accepts a channel name or ID.
func checkRecipient(address string) error {
	if !slackChannel.MatchString(address) {
		return fmt.Errorf("%.80q is not a channel such as #weddings or C024BE91L", address)
	}
	return nil
}

// connect requires either the webhook_url secret, or the bot_token secret and the channel setting.
func connect(f *settings.Form, in *event.Integration) contract.Connection {
	c := &slackConn{
		builder: rendering.NewBuilder(rendering.ReadLanguage(f), f.TimeZone("time_zone")),
		id:      in.ID,
		channel: f.Text("channel"),
		base:    strings.TrimSuffix(f.Address("base_url"), "/"),
		hook:    settings.First(f.Secret("webhook_url", settings.CheckURL)),
		token:   settings.First(f.Secret("bot_token", settings.CheckToken)),
		signing: f.Secret("signing_secret", settings.CheckToken),
	}
	switch hook, bot := f.Given("webhook_url"), f.Given("bot_token"); {
	case !hook && !bot:
		f.Problem("secrets.webhook_url", "is required, unless a bot_token is given")
	case hook && bot:
		f.Problem("secrets.webhook_url", "set either this or a bot_token, not both")
	case bot && c.channel == "":
		f.Problem("settings.channel", "is required with a bot_token: the channel to post to")
	case hook && c.channel != "":
		f.Problem("settings.channel", "can only be used with a bot_token; an incoming webhook always posts to its own channel")
	}
	if c.token.Reveal() != "" {
		return &slackBot{c}
	}
	return c
}

// slackConn is Slack bound to one integration.
type slackConn struct {
	builder *rendering.Builder
	id      string // the integration ID
	channel string
	base    string
	hook    event.Secret // "" in bot mode
	token   event.Secret // "" in webhook mode
	signing []event.Secret
	agency  string // the name in each message's context line, if any
}

// SignedBy returns a connection whose messages name an agency, because the app has the installation's name.
func (c *slackConn) SignedBy(name string) contract.Connection {
	signed := *c
	signed.agency = name
	return &signed
}

// slackBot is a slackConn with a bot token, which can be tested without posting anything.
type slackBot struct{ *slackConn }

// Probe calls auth.test, which checks the token.
func (b *slackBot) Probe(time.Time) (*event.Call, error) {
	return &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodPost, URL: b.base + "/auth.test", Header: b.header(),
	}}, nil
}

func (c *slackConn) header() http.Header {
	h := http.Header{"Content-Type": {"application/json; charset=utf-8"}}
	if c.token.Reveal() != "" {
		h["Authorization"] = []string{"Bearer " + c.token.Reveal()}
	}
	return h
}

// Call builds the request that posts the message. In bot mode it posts to the channel that the mapping names.
// Without one it uses the current channel setting, even for a delayed delivery.
func (c *slackConn) Call(d *event.Delivery, _ time.Time) (*event.Call, error) {
	if c.hook.Reveal() != "" && d.Recipient != "" {
		return nil, &contract.SettingsError{Vendor: "slack", Problems: []contract.Problem{
			{Field: "secrets.bot_token", Reason: "is needed to post to " + d.Recipient + ", which the mapping names; an incoming webhook posts to its own channel"},
		}}
	}
	if c.hook.Reveal() != "" {
		return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodPost, URL: c.hook.Reveal(), Header: c.header(), Body: forSlack(d.Body)}}, nil
	}
	envelope := struct {
		Channel  string   `json:"channel"`
		Metadata struct { // its event ID lets a reader detect duplicates
			Type    string            `json:"event_type"`
			Payload map[string]string `json:"event_payload"`
		} `json:"metadata"`
	}{Channel: cmp.Or(d.Recipient, c.channel)}
	envelope.Metadata.Type = "wedsync_event"
	envelope.Metadata.Payload = map[string]string{"event_id": d.EventID, "event_type": d.EventType, "delivery_id": d.ID}
	body, err := payload.JoinObjects(payload.MustJSON(envelope), forSlack(d.Body))
	if err != nil {
		return nil, err
	}
	return &event.Call{
		HTTP: &event.HTTPCall{Method: http.MethodPost, URL: c.base + "/chat.postMessage", Header: c.header(), Body: body},
	}, nil
}

// Classify uses Slack's error code. An incoming webhook returns the code as the whole body. The Web API returns
// it in the "error" field, usually with status 200.
func (c *slackConn) Classify(d *event.Delivery, a *event.Answer) contract.Verdict {
	if a.Err != nil || a.Status == 0 {
		return protocol.NoAnswer()
	}
	text := strings.TrimSpace(string(a.Body))
	if c.hook.Reveal() != "" {
		return c.classifyHook(a, text)
	}
	var answer struct {
		OK       bool   `json:"ok"`
		Error    string `json:"error"`
		Needed   string `json:"needed"` // the scope that is missing
		Metadata struct {
			Messages []string `json:"messages"`
		} `json:"response_metadata"`
	}
	if err := json.Unmarshal(a.Body, &answer); err != nil || !answer.OK && answer.Error == "" {
		return c.unreadable(a, text)
	}
	if answer.OK {
		return contract.Verdict{Kind: contract.KindDelivered}
	}
	words := strings.Join(answer.Metadata.Messages, "; ")
	if answer.Needed != "" {
		words = "needs the scope " + answer.Needed + "; " + words
	}
	v := slackVerdict(answer.Error)
	mappedChannel := d != nil && d.Recipient != ""
	if v.Kind == contract.KindPause && mappedChannel && isChannelError(answer.Error) {
		v.Kind = contract.KindDead // only the mapping's channel is affected, so other deliveries continue
	}
	v.RetryAfter, v.Detail = protocol.RetryAfter(a), protocol.Detail(words, c.token.Reveal())
	return v
}

func (c *slackConn) classifyHook(a *event.Answer, text string) contract.Verdict {
	v := protocol.ByStatus(a)
	switch {
	case v.Kind == contract.KindDelivered && text != "ok":
		return c.unreadable(a, text)
	case v.Kind == contract.KindDelivered:
		return v
	case a.Status == http.StatusNotFound: // channel_not_found, no_service, no_team: the webhook is gone
		v.Kind = contract.KindPause
	}
	if protocol.IsCode(text) {
		v.Reason, text = text, v.Detail
	}
	v.Detail = protocol.Detail(text, c.hook.Reveal(), c.hookPath())
	return v
}

// unreadable classifies a response that did not come from Slack, such as a proxy's error page.
func (c *slackConn) unreadable(a *event.Answer, text string) contract.Verdict {
	v := protocol.ByStatus(a)
	if v.Kind == contract.KindDelivered {
		v = contract.Verdict{Kind: contract.KindRetry, Reason: "unexpected_answer", Fault: true}
	}
	v.Detail = protocol.Detail(cmp.Or(v.Detail, text), c.hook.Reveal(), c.hookPath(), c.token.Reveal())
	return v
}

// hookPath is the secret part of the webhook URL, which an error page may quote without the host.
func (c *slackConn) hookPath() string {
	if u, err := url.Parse(c.hook.Reveal()); err == nil && len(u.Path) > 1 {
		return u.Path
	}
	return ""
}

// BlamesAccount reports whether a response concerns the token, the webhook or the account's own channel.
func (*slackConn) BlamesAccount(v contract.Verdict) bool { return v.Kind == contract.KindPause }

// BlamesAddress reports whether a refusal concerns only the channel that was posted to.
func (*slackConn) BlamesAddress(v contract.Verdict) bool { return isChannelError(v.Reason) }

// isChannelError reports whether an error code affects only the channel that was posted to.
func isChannelError(code string) bool {
	return slices.Contains([]string{"channel_not_found", "not_in_channel", "is_archived"}, code) || strings.HasPrefix(code, "restricted_action")
}

// slackVerdict classifies the error codes of chat.postMessage and auth.test (docs.slack.dev, "Errors" on each
// method's page).
func slackVerdict(code string) contract.Verdict {
	v := contract.Verdict{Reason: cmp.Or(plain.Clip(plain.OneLine(code), 64), "unexpected_answer")}
	switch code {
	case "ratelimited", "rate_limited", "message_limit_exceeded":
		v.Kind, v.Throttled = contract.KindRetry, true
	case "service_unavailable", "request_timeout", "team_added_to_org",
		"fatal_error", "internal_error": // the message may have been posted; its metadata identifies duplicates
		v.Kind, v.Fault = contract.KindRetry, true
	case "not_authed", "invalid_auth", "account_inactive", "token_expired", "token_revoked",
		"no_permission", "missing_scope", "not_allowed_token_type", "org_login_required",
		"ekm_access_denied", "access_denied", "accesslimited", "two_factor_setup_required",
		"app_access_restricted", "team_access_not_granted", "enterprise_is_restricted", "channel_not_found",
		"not_in_channel", "is_archived", "restricted_action", "restricted_action_read_only_channel",
		"restricted_action_thread_locked", "restricted_action_thread_only_channel",
		"restricted_action_non_threadable_channel", "method_deprecated", "deprecated_endpoint":
		v.Kind = contract.KindPause
	default:
		v.Kind = contract.KindDead
	}
	return v
}
