package adapter

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Slack's Events API retries immediately, after one minute and after five. With "delayed events" enabled, it
// then retries hourly for a day.
const slackReplayWindow = 25 * time.Hour

// Verify checks X-Slack-Signature: v0=hex(HMAC-SHA256(signing secret, "v0:{timestamp}:{body}"))
// (docs.slack.dev, "Verifying requests from Slack"). It returns no ID, because each message has its own.
func (c *slackConn) Verify(r *Inbound, now time.Time) (string, error) {
	if len(c.signing) == 0 {
		return "", &VerifyError{CodeSignatureInvalid, "this integration has no signing_secret, so no webhook can be verified"}
	}
	stamp, given := r.Header.Get("X-Slack-Request-Timestamp"), r.Header.Get("X-Slack-Signature")
	if stamp == "" || given == "" {
		return "", &VerifyError{CodeSignatureMissing, "X-Slack-Request-Timestamp and X-Slack-Signature are both required"}
	}
	if err := checkStamp(stamp, "X-Slack-Request-Timestamp", now); err != nil {
		return "", err
	}
	signatures := readSignatures([]string{given}, "v0=", hex.DecodeString)
	if signedBy(c.signing, sha256.New, signatures, []byte("v0:"+stamp+":"), r.Body) != nil {
		return "", nil
	}
	return "", &VerifyError{CodeSignatureInvalid, "X-Slack-Signature does not match the body and this integration's signing secret"}
}

// ReplayWindow covers Slack's delayed events.
func (c *slackConn) ReplayWindow() time.Duration { return slackReplayWindow }

// slackEnvelope is what the Events API posts.
type slackEnvelope struct {
	Type      string `json:"type"`
	Challenge string `json:"challenge"`
	TeamID    string `json:"team_id"`
	EventID   string `json:"event_id"`
	EventTime int64  `json:"event_time"`
	Event     struct {
		Type     string `json:"type"`
		Subtype  string `json:"subtype"`
		User     string `json:"user"`
		BotID    string `json:"bot_id"`
		Text     string `json:"text"`
		Channel  string `json:"channel"`
		TS       string `json:"ts"`
		ThreadTS string `json:"thread_ts"`
		Reaction string `json:"reaction"`
		Item     struct {
			Channel string `json:"channel"`
			TS      string `json:"ts"`
		} `json:"item"`
	} `json:"event"`
}

// Decode responds to the url_verification challenge, and decodes users' messages, reactions and clicks. It
// ignores edits and messages from bots, including this one.
func (c *slackConn) Decode(r *Inbound) (Reception, error) {
	var e slackEnvelope
	if err := json.Unmarshal(r.Body, &e); err != nil {
		return Reception{}, &DecodeError{Reason: "the body is not an Events API request: " + jsonReason(err)}
	}
	switch e.Type {
	case "url_verification":
		if reason := checkChallenge(e.Challenge); reason != "" {
			return Reception{}, &DecodeError{Field: "challenge", Reason: reason}
		}
		return Reception{Reply: []byte(e.Challenge)}, nil
	case "event_callback":
		return e.messages()
	case "block_actions":
		return decodeSlackActions(r.Body)
	case "app_rate_limited":
		return Reception{}, nil
	}
	return Reception{}, &DecodeError{Field: "type", Reason: fmt.Sprintf("%.80q is not one of app_rate_limited, block_actions, event_callback, url_verification", e.Type)}
}

func (e *slackEnvelope) messages() (Reception, error) {
	ev := &e.Event
	m := Message{OccurredAt: unixTime(e.EventTime)}
	result := map[string]string{"vendor": "slack", "from": ev.User, "team": e.TeamID, "channel": ev.Channel}
	switch {
	case ev.User == "" || ev.BotID != "" || ev.Subtype != "" && ev.Subtype != "thread_broadcast" && ev.Subtype != "file_share":
		return Reception{}, nil
	case ev.Type == "message" || ev.Type == "app_mention":
		if ev.Channel == "" || ev.TS == "" {
			return Reception{}, &DecodeError{Field: "event.ts", Reason: "channel and ts are both required"}
		}
		// Slack sends a mention as both event types. The shared ID deduplicates them.
		m.Type, m.ID = TypeMessageReceived, ev.Channel+":"+ev.TS
		m.OccurredAt = slackTime(ev.TS, m.OccurredAt)
		result["messageId"], result["text"] = ev.TS, slackPlain(ev.Text)
		if ev.ThreadTS != "" {
			result["threadId"] = ev.ThreadTS
		}
	case ev.Type == "reaction_added":
		if e.EventID == "" {
			return Reception{}, &DecodeError{Field: "event_id", Reason: "is missing"}
		}
		m.Type, m.ID = TypeReactionReceived, e.EventID
		result["channel"], result["messageId"], result["reaction"] = ev.Item.Channel, ev.Item.TS, ev.Reaction
	default:
		return Reception{}, nil
	}
	raw, err := writeJSON(result)
	if err != nil {
		return Reception{}, fmt.Errorf("encode the payload of %s: %w", m.Type, err)
	}
	m.Payload = raw
	return Reception{Messages: []Message{m}}, nil
}

// slackTime reads a ts such as "1712345678.000200".
func slackTime(ts string, otherwise time.Time) time.Time {
	whole, _, _ := strings.Cut(ts, ".")
	if seconds, err := strconv.ParseInt(whole, 10, 64); err == nil {
		return unixTime(seconds)
	}
	return otherwise
}

// checkChallenge returns the reason why a challenge is not safe to echo, or "".
func checkChallenge(s string) string {
	const maxChallenge = 512
	if s == "" || len(s) > maxChallenge {
		return "must be 1 to 512 bytes long"
	}
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' || strings.ContainsRune(`<>&"'`, r) }) {
		return "contains a character that is not allowed in a challenge"
	}
	return ""
}
