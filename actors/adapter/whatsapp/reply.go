package whatsapp

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
)

// signal returns what a message means. Its Kind is 0 if it means nothing. Meta leaves it to the business to honor STOP.
func (v *whatsAppValue) signal(m *whatsAppInbound) contract.Signal {
	s := contract.Signal{
		ID: m.ID, Address: m.author(), At: protocol.SecondsText(string(m.Timestamp)),
		By: cmp.Or(plain.JoinGiven(" ", v.nameOf(m), protocol.PhoneNumber("+"+m.From)), m.FromUser),
	}
	button, tapped := protocol.ReadButton(cmp.Or(m.Button.Payload, m.Interactive.Button.ID))
	switch typed := cmp.Or(m.Text.Body, m.Button.Text); {
	case tapped:
		s.Kind, s.Address, s.Token, s.Declined = button.Kind, m.From, button.Token, button.Declined
	case s.ID == "", s.Address == "", m.Type == "request_welcome", m.Type == "reaction" && m.Reaction.Emoji == "":
	case protocol.IsKeyword(typed, "STOP", "STOPALL", "UNSUBSCRIBE", "STOPP", "ARRÊT", "ARRET", "BAJA"):
		s.Kind = contract.SignalOptOut
	case protocol.IsKeyword(typed, "START", "UNSTOP"):
		s.Kind = contract.SignalOptIn
	default:
		s.Kind, s.Text, s.Token, s.Automatic = contract.SignalReply, m.words(), protocol.TokenIn(m.text()), m.Type == "system"
	}
	return s
}

// words returns a message's text. For anything but a text, it also says what the message was.
func (m *whatsAppInbound) words() string {
	switch m.Type {
	case "reaction", "location", "contacts", "sticker", "order":
		return plain.JoinGiven(" ", "["+m.Type+"]", protocol.WithoutLinks(m.text()))
	}
	return cmp.Or(protocol.Words(m.text(), m.attachments()), "[a message that cannot be shown]")
}

// readTemplateStatus returns a warning if Meta has stopped a template (webhooks/reference/message_template_status_update).
func readTemplateStatus(raw json.RawMessage) []contract.Signal {
	var update struct {
		Event string `json:"event"`
		Name  string `json:"message_template_name"`
	}
	_ = json.Unmarshal(raw, &update) // an unreadable update stops no template
	effect := map[string]string{
		"PAUSED":   "Meta has paused the template %.64q, so its messages wait; check its quality in WhatsApp Manager",
		"DISABLED": "Meta has disabled the template %.64q, so its messages fail; edit or replace it in WhatsApp Manager",
	}[update.Event]
	if effect == "" {
		return nil
	}
	return []contract.Signal{{Kind: contract.SignalIgnored, Text: fmt.Sprintf(effect, update.Name)}}
}
