package slack

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// Slack's Events API retries immediately, after one minute and after five. With "delayed events" enabled, it
// then retries hourly for a day.
const slackReplayWindow = 25 * time.Hour

// Verify checks X-Slack-Signature: v0=hex(HMAC-SHA256(signing secret, "v0:{timestamp}:{body}"))
// (docs.slack.dev, "Verifying requests from Slack"). It returns no ID, because each message has its own.
func (c *slackConn) Verify(r *contract.Inbound, now time.Time) (string, error) {
	if len(c.signing) == 0 {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "this integration has no signing_secret, so no webhook can be verified"}
	}
	stamp, given := r.Header.Get("X-Slack-Request-Timestamp"), r.Header.Get("X-Slack-Signature")
	if stamp == "" || given == "" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: "X-Slack-Request-Timestamp and X-Slack-Signature are both required"}
	}
	if err := protocol.CheckStamp(stamp, "X-Slack-Request-Timestamp", now); err != nil {
		return "", err
	}
	signatures := protocol.ReadSignatures([]string{given}, "v0=", hex.DecodeString)
	if protocol.SignedBy(c.signing, sha256.New, signatures, []byte("v0:"+stamp+":"), r.Body) != nil {
		return "", nil
	}
	return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "X-Slack-Signature does not match the body and this integration's signing secret"}
}

// ReplayWindow covers Slack's delayed events.
func (c *slackConn) ReplayWindow() time.Duration { return slackReplayWindow }

// slackEnvelope is what the Events API posts.
type slackEnvelope struct {
	Type      string          `json:"type"`
	Challenge string          `json:"challenge"`
	TeamID    string          `json:"team_id"`
	EventID   string          `json:"event_id"`
	EventTime int64           `json:"event_time"`
	Event     json.RawMessage `json:"event"` // its fields depend on its type

	Authorizations []slackAuthorization `json:"authorizations"`
}

// slackEvent is a message, a change to a message, or a reaction.
type slackEvent struct {
	slackPost
	Type     string    `json:"type"`
	Channel  string    `json:"channel"`
	Message  slackPost `json:"message"`          // after a change
	Previous slackPost `json:"previous_message"` // before a change or a deletion
	Reaction string    `json:"reaction"`
	Item     struct {
		Channel string `json:"channel"`
		TS      string `json:"ts"`
	} `json:"item"`

	ItemUser    string `json:"item_user"`    // the author of the message that a reaction is to
	ChannelType string `json:"channel_type"` // "im" for a direct message
}

// slackPost is a message in a channel.
type slackPost struct {
	Subtype  string `json:"subtype"`
	User     string `json:"user"`
	BotID    string `json:"bot_id"`
	Text     string `json:"text"`
	TS       string `json:"ts"`
	ThreadTS string `json:"thread_ts"`
	Files    []struct {
		ID        string `json:"id"`
		Name      string `json:"name"`
		MediaType string `json:"mimetype"`
		URL       string `json:"url_private"`
		Subtype   string `json:"subtype"`
	} `json:"files"`

	ParentUser string `json:"parent_user_id"` // the author of the thread's first message
}

// byUser reports whether a person wrote the message, rather than a bot or Slack itself.
func (p *slackPost) byUser() bool {
	return p.User != "" && p.BotID == "" && slices.Contains([]string{"", "thread_broadcast", "file_share", "me_message"}, p.Subtype)
}

func (p *slackPost) attachments() (all []protocol.Attachment) {
	for _, f := range p.Files {
		all = append(all, protocol.Attachment{ID: f.ID, URL: f.URL, Name: f.Name, MediaType: f.MediaType, Voice: f.Subtype == "slack_audio"})
	}
	return all
}

// Decode responds to the url_verification challenge, and decodes users' messages, edits, reactions and clicks. It
// ignores all other types, and messages from bots, including this one.
func (c *slackConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	var e slackEnvelope
	if err := json.Unmarshal(r.Body, &e); err != nil {
		return contract.Reception{}, &contract.DecodeError{Reason: "the body is not an Events API request: " + payload.JSONReason(err)}
	}
	switch e.Type {
	case "":
		return contract.Reception{}, &contract.DecodeError{Field: "type", Reason: "is missing"}
	case "url_verification":
		if reason := protocol.CheckChallenge(e.Challenge); reason != "" {
			return contract.Reception{}, &contract.DecodeError{Field: "challenge", Reason: reason}
		}
		return contract.Reception{Reply: []byte(e.Challenge)}, nil
	case "event_callback":
		return e.messages()
	case "block_actions":
		return decodeSlackActions(r.Body)
	}
	return slackIgnored(e.Type), nil
}

// slackIgnored has an empty reply, because Slack shows or acts on any other reply to an interaction.
func slackIgnored(kind string) contract.Reception {
	return contract.Reception{Reply: []byte{}, Ignored: fmt.Sprintf("the type %.80q is not a message, a reaction or a click", kind)}
}

func (e *slackEnvelope) messages() (contract.Reception, error) {
	var ev slackEvent
	err := json.Unmarshal(e.Event, &ev) // it reads the type even if other fields have another shape
	m, fields := event.Message{OccurredAt: protocol.UnixTime(e.EventTime)}, map[string]any{"vendor": "slack", "team": e.TeamID}
	switch {
	case !slices.Contains([]string{"", "message", "app_mention", "reaction_added"}, ev.Type):
		return slackIgnored(ev.Type), nil
	case err != nil || ev.Type == "":
		return contract.Reception{}, &contract.DecodeError{Field: "event", Reason: "is not an event as Slack documents it"}
	case ev.Type != "reaction_added":
		err = ev.readMessage(&m, fields)
	case !ev.byUser():
	case e.EventID == "":
		err = &contract.DecodeError{Field: "event_id", Reason: "is missing"}
	default:
		m.Type, m.ID = event.TypeReactionReceived, e.EventID
		fields["from"], fields["channel"], fields["messageId"], fields["reaction"] = ev.User, ev.Item.Channel, ev.Item.TS, ev.Reaction
	}
	if err != nil {
		return contract.Reception{}, err
	}
	if m.Type == "" {
		return contract.Reception{Reply: []byte{}}, nil
	}
	m.Payload = protocol.WithoutTokens(payload.MustJSON(fields))
	return contract.Reception{Messages: []event.Message{m}, Signals: e.replies(&ev, &m)}, nil
}

// subject returns the event type, and the message that the event is about. The type is "" if no user's message is
// affected. Slack also reports a change when it adds a link's preview or counts a reply.
func (ev *slackEvent) subject() (string, *slackPost) {
	kind, post := event.TypeMessageReceived, &ev.slackPost
	switch {
	case ev.Subtype == "message_deleted", ev.Message.Subtype == "tombstone": // a tombstone keeps the place of a thread
		kind, post = event.TypeMessageDeleted, &ev.Previous
	case ev.Subtype == "message_changed" && (ev.Message.Text != ev.Previous.Text || !slices.Equal(ev.Message.Files, ev.Previous.Files)):
		kind, post = event.TypeMessageEdited, &ev.Message
	}
	if !post.byUser() {
		return "", nil
	}
	return kind, post
}

// readMessage fills in m and the fields of its payload. It leaves m.Type empty if there is nothing to publish.
func (ev *slackEvent) readMessage(m *event.Message, fields map[string]any) error {
	kind, post := ev.subject()
	if kind == "" {
		return nil
	}
	if ev.Channel == "" || ev.TS == "" {
		return &contract.DecodeError{Field: "event.ts", Reason: "channel and ts are both required"}
	}
	// Slack sends a mention as both event types. The shared ID deduplicates them.
	m.Type, m.ID, m.OccurredAt = kind, ev.Channel+":"+ev.TS, slackTime(ev.TS, m.OccurredAt)
	if kind != event.TypeMessageReceived {
		m.ID += ":" + kind
	}
	fields["from"], fields["channel"], fields["messageId"] = post.User, ev.Channel, post.TS
	if post.ThreadTS != "" {
		fields["threadId"] = post.ThreadTS
	}
	if kind == event.TypeMessageDeleted {
		return nil
	}
	fields["text"] = slackPlain(post.Text)
	if files := post.attachments(); files != nil {
		fields["attachments"] = files
	}
	return nil
}

// slackTime reads a ts such as "1712345678.000200".
func slackTime(ts string, otherwise time.Time) time.Time {
	whole, _, _ := strings.Cut(ts, ".")
	if seconds, err := strconv.ParseInt(whole, 10, 64); err == nil {
		return protocol.UnixTime(seconds)
	}
	return otherwise
}
