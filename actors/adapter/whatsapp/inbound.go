package whatsapp

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// whatsAppInbound is an incoming message of any type (webhooks/reference/messages).
type whatsAppInbound struct {
	ID        string            `json:"id"`
	From      string            `json:"from"`         // a phone number; may be omitted for users who have a username
	FromUser  string            `json:"from_user_id"` // such as FR.13491208655302741918; scoped to one business
	Timestamp payload.LooseText `json:"timestamp"`
	Type      string            `json:"type"`
	Context   struct {
		ID string `json:"id"`
	} `json:"context"`

	Text struct {
		Body string `json:"body"`
	} `json:"text"`
	Button struct {
		Text    string `json:"text"`
		Payload string `json:"payload"`
	} `json:"button"`
	Interactive struct {
		Button whatsAppChoice `json:"button_reply"`
		List   whatsAppChoice `json:"list_reply"`
		Form   whatsAppForm   `json:"nfm_reply"`
	} `json:"interactive"`
	Image    whatsAppMedia `json:"image"`
	Video    whatsAppMedia `json:"video"`
	Audio    whatsAppMedia `json:"audio"`
	Sticker  whatsAppMedia `json:"sticker"`
	Document whatsAppMedia `json:"document"`
	Reaction struct {
		MessageID string `json:"message_id"`
		Emoji     string `json:"emoji"` // empty if the reaction was removed
	} `json:"reaction"`
	Location whatsAppPlace     `json:"location"`
	Contacts []whatsAppContact `json:"contacts"`
	Order    struct {
		Text string `json:"text"`
	} `json:"order"`
	System struct {
		Body string `json:"body"`
	} `json:"system"`
}

type whatsAppChoice struct {
	ID    string `json:"id"`
	Title string `json:"title"`
}

type whatsAppMedia struct {
	Caption   string            `json:"caption"`
	Filename  string            `json:"filename"`
	ID        payload.LooseText `json:"id"`
	URL       string            `json:"url"`
	MediaType string            `json:"mime_type"`
	Voice     bool              `json:"voice"`
}

// attachments returns the message's file, if it has one.
func (m *whatsAppInbound) attachments() (all []protocol.Attachment) {
	for _, f := range []*whatsAppMedia{&m.Image, &m.Video, &m.Audio, &m.Sticker, &m.Document} {
		if f.ID != "" || f.URL != "" {
			all = append(all, protocol.Attachment{ID: string(f.ID), URL: f.URL, Name: f.Filename, MediaType: f.MediaType, Voice: f.Voice})
		}
	}
	return all
}

// whatsAppForm is a completed form, which Meta calls a Flow.
type whatsAppForm struct {
	Response json.RawMessage `json:"response_json"` // an object, usually encoded as a string
}

// answers returns the form's fields, or nil if they are unreadable.
func (f *whatsAppForm) answers() (fields payload.Object) {
	raw := f.Response
	if text, ok := payload.Scalar(raw); ok {
		raw = []byte(text)
	}
	_ = json.Unmarshal(raw, &fields) // the message then keeps its original content
	return fields
}

// String returns one line for each answer.
func (f *whatsAppForm) String() string {
	var lines []string
	fields := f.answers()
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if name != "flow_token" && fields.Has(name) {
			lines = append(lines, name+": "+cmp.Or(fields.Scalar(name), string(fields[name])))
		}
	}
	return strings.Join(lines, "\n")
}

type whatsAppPlace struct {
	Name      string            `json:"name"`
	Address   string            `json:"address"`
	Latitude  payload.LooseText `json:"latitude"`
	Longitude payload.LooseText `json:"longitude"`
}

// String returns the name, the address and the coordinates, in a format that map applications accept.
func (p *whatsAppPlace) String() string {
	at := ""
	if p.Latitude != "" && p.Longitude != "" {
		at = string(p.Latitude) + "," + string(p.Longitude)
	}
	return plain.JoinGiven(", ", p.Name, p.Address, at)
}

type whatsAppContact struct {
	Name struct {
		Formatted string `json:"formatted_name"`
	} `json:"name"`
	Phones []struct {
		Phone string `json:"phone"`
	} `json:"phones"`
	Emails []struct {
		Email string `json:"email"`
	} `json:"emails"`
}

// String returns the contact's name, phone numbers and email addresses on one line.
func (c *whatsAppContact) String() string {
	parts := []string{c.Name.Formatted}
	for _, p := range c.Phones {
		parts = append(parts, p.Phone)
	}
	for _, e := range c.Emails {
		parts = append(parts, e.Email)
	}
	return plain.JoinGiven(", ", parts...)
}

// text returns the readable content of a message of any type.
func (m *whatsAppInbound) text() string {
	contacts := make([]string, len(m.Contacts))
	for i := range m.Contacts {
		contacts[i] = m.Contacts[i].String()
	}
	return cmp.Or(m.Text.Body, m.Button.Text, m.Interactive.Button.Title, m.Interactive.List.Title, m.Interactive.Form.String(),
		m.Image.Caption, m.Video.Caption, m.Document.Caption, m.Document.Filename,
		m.Reaction.Emoji, m.Location.String(), plain.JoinGiven("\n", contacts...), m.Order.Text, m.System.Body)
}

// whatsAppMessagePayload is the payload of message.received.
type whatsAppMessagePayload struct {
	Vendor    string `json:"vendor"`
	MessageID string `json:"messageId"`
	From      string `json:"from"`             // the phone number, or the user ID if the number is hidden
	UserID    string `json:"userId,omitempty"` // the user ID, if known
	Name      string `json:"name,omitempty"`
	Kind      string `json:"kind"` // text, button, interactive, image, reaction, location, contacts, ...
	Text      string `json:"text,omitempty"`
	ReplyTo   string `json:"replyTo,omitempty"` // the ID of the message that this one replies or reacts to

	Attachments []protocol.Attachment `json:"attachments,omitempty"`
	ButtonID    string                `json:"buttonId,omitempty"` // of the button or the list's row that was chosen
	Answers     payload.Object        `json:"answers,omitempty"`  // of a form
	Content     json.RawMessage       `json:"content,omitempty"`  // Meta's own object, if the other fields do not cover it
}

// unread returns the object that a message has under the name of its kind, unless p already has its content.
func (p *whatsAppMessagePayload) unread(message json.RawMessage) json.RawMessage {
	understood := p.Attachments != nil || p.ButtonID != "" || p.Answers != nil
	if slices.Contains([]string{"text", "reaction", "location", "contacts"}, p.Kind) || understood {
		return nil
	}
	var fields payload.Object
	if json.Unmarshal(message, &fields) != nil || !bytes.HasPrefix(fields[p.Kind], []byte("{")) {
		return nil
	}
	return fields[p.Kind]
}

// author returns the sender's phone number, or the user ID if the number is hidden.
func (m *whatsAppInbound) author() string { return cmp.Or(m.From, m.FromUser) }

// message returns the message.received for m, which was decoded from raw.
func (v *whatsAppValue) message(m *whatsAppInbound, raw json.RawMessage) event.Message {
	p := whatsAppMessagePayload{
		Vendor: "whatsapp", MessageID: m.ID, From: m.author(), UserID: m.FromUser, Kind: m.Type,
		Text: m.text(), ReplyTo: cmp.Or(m.Context.ID, m.Reaction.MessageID), Name: v.nameOf(m),
		Attachments: m.attachments(), Answers: m.Interactive.Form.answers(),
		ButtonID: cmp.Or(m.Button.Payload, m.Interactive.Button.ID, m.Interactive.List.ID),
	}
	p.Content = p.unread(raw)
	return event.Message{
		ID: m.ID, Type: event.TypeMessageReceived, Payload: protocol.WithoutTokens(payload.MustJSON(p)), OccurredAt: protocol.SecondsText(string(m.Timestamp)),
	}
}

func (v *whatsAppValue) nameOf(m *whatsAppInbound) (name string) {
	for _, contact := range v.Contacts {
		if contact.WaID == m.author() || contact.UserID != "" && contact.UserID == m.FromUser {
			name = contact.Profile.Name
		}
	}
	return name
}
