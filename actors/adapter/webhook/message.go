package webhook

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// A webhook whose body uses the message is a chat. It reaches a person, as Slack does, so package compose decides what it is told.

// The variable with the message that a person would get, and its fields.
const (
	messageVariable = "message"
	fieldSubject    = "subject"
	fieldText       = "text"
	fieldLink       = "link"
)

// The lengths of the fields, in characters. The text fits into the common chats even if each character is escaped.
const (
	maxSubject     = 200  // characters of message.subject in a webhook's body; if exceeded: it is shortened
	maxMessageText = 2000 // characters of message.text in a webhook's body; if exceeded: it is shortened
)

func messageSettings() []contract.Field {
	return []contract.Field{
		{Name: "language", Label: "Language", Default: "en", Help: "the language of message and calendar in the body: en, fr, de, es or it"},
		{Name: "time_zone", Label: "Time zone", Default: "UTC", Example: "Europe/Paris", Help: "the time zone in which message shows times that are given in UTC"},
	}
}

// chatConn is a genericConn whose body uses the message.
type chatConn struct{ *genericConn }

var (
	_ contract.ChatAdapter = (*genericWebhook)(nil)
	_ contract.Digester    = chatConn{}
)

// chatMessage is the variable's value in a stored body.
type chatMessage struct {
	Subject string `json:"subject"`
	Text    string `json:"text"`
	Link    string `json:"link,omitempty"`
}

// IsChat implements contract.ChatAdapter.
func (*genericWebhook) IsChat(raw json.RawMessage) bool {
	var given struct{ Body string }
	return bytes.Contains(raw, []byte(messageVariable)) && json.Unmarshal(raw, &given) == nil && uses(given.Body, messageVariable)
}

// readMessage reads the settings for texts, and sets the builder if the body uses the message.
func (c *genericConn) readMessage(f *settings.Form) {
	language, zone := rendering.ReadLanguage(f), f.TimeZone("time_zone")
	if c.body == nil {
		return
	}
	source := lines(f, "body")
	if uses(source, calendarVariable) {
		c.calendarWords = language
	}
	if !uses(source, messageVariable) {
		return
	}
	fields, _ := readFields(f, source, messageVariable, []string{fieldSubject, fieldText, fieldLink})
	c.answers = slices.Contains(fields, fieldLink)
	c.builder = rendering.NewBuilder(language, zone)
	if c.format == nil && c.needsKey() {
		c.format = &record.Format{}
	}
}

func (c *genericConn) storeMessage(ev *event.Event) (json.RawMessage, error) {
	n, _, err := c.builder.Build(ev)
	if err != nil {
		return nil, err
	}
	return c.storeWith(ev, n)
}

// EncodeDigest implements contract.Digester. The body's other variables describe the last event.
func (c chatConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, _, err := c.builder.BuildDigest(events)
	if err != nil {
		return nil, err
	}
	return c.storeWith(events[len(events)-1], n)
}

// storeWith is like storeEvent, and adds the event's message.
func (c *genericConn) storeWith(ev *event.Event, n *rendering.Message) (json.RawMessage, error) {
	stored := newStoredEvent(ev)
	stored.Message = c.newChatMessage(n)
	stored.Unsaid = n.Unsaid(stored.Message.Text)
	return encodeWhole(ev, stored)
}

func (c *genericConn) newChatMessage(n *rendering.Message) *chatMessage {
	if !c.answers {
		n = n.WithoutAnswering()
	}
	text, link := n.EndingWithLink(maxMessageText)
	return &chatMessage{Subject: n.Subject(maxSubject), Text: text, Link: link}
}

// messageIn returns the variable's value. A delivery without facts from before its integration became a chat has no message, and gets
// that of its event alone.
func (c *genericConn) messageIn(stored storedEvent, d *event.Delivery, ev *event.Event) (map[string]any, error) {
	m := stored.Message
	if m == nil {
		if duplicate, _ := origin.Removed(d); duplicate != "" {
			return nil, fmt.Errorf("%w: a duplicate was merged, and its wedding goes ahead", contract.ErrUnsupported)
		}
		n, _, err := c.builder.Build(ev)
		if err != nil {
			return nil, err
		}
		m = c.newChatMessage(n)
	}
	return map[string]any{fieldSubject: m.Subject, fieldText: m.Text, fieldLink: m.Link}, nil
}

// Transcribe returns the message in a stored body.
func (chatConn) Transcribe(body []byte) (subject, text string, err error) {
	var stored struct {
		Message chatMessage `json:"message"`
	}
	err = event.Decode(body, &stored)
	return stored.Message.Subject, stored.Message.Text, err
}

// UseEventTypes makes the messages follow the product's declarations.
func (c chatConn) UseEventTypes(types custom.Types) { c.builder.UseEventTypes(types) }
