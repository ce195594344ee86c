package delivery

import (
	"fmt"
	"strings"

	"github.com/wneessen/go-mail"

	"github.com/wedsync/wedsync/actors/event"
)

// message builds the MIME message, with text, HTML and calendar as alternative parts. The calendar is also
// attached, because email clients differ in where they look for an invitation. Errors are of type *CallError.
func (s *Sender) message(m *event.Mail) (*mail.Msg, error) {
	if err := checkMail(m); err != nil {
		return nil, err
	}
	msg := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := msg.From(m.From); err != nil {
		return nil, &CallError{Field: "from", Reason: err.Error()}
	}
	if err := msg.To(m.To...); err != nil {
		return nil, &CallError{Field: "to", Reason: err.Error()}
	}
	date := m.Date
	if date.IsZero() {
		date = s.cfg.Now()
	}
	msg.SetDateWithValue(date)
	msg.SetGenHeader(mail.HeaderUserAgent, s.cfg.UserAgent)
	msg.Subject(m.Subject)
	if m.MessageID != "" {
		msg.SetMessageIDWithValue(m.MessageID)
	}
	if m.References != "" {
		thread := "<" + m.References + ">"
		msg.SetGenHeader(mail.HeaderReferences, thread)
		msg.SetGenHeader(mail.HeaderInReplyTo, thread)
	}

	if m.Text != "" || m.HTML == "" {
		msg.SetBodyString(mail.TypeTextPlain, m.Text)
	}
	if m.HTML != "" {
		msg.AddAlternativeString(mail.TypeTextHTML, m.HTML)
	}
	if m.Calendar != "" {
		method := m.CalMethod
		if method == "" {
			method = "REQUEST"
		}
		// RFC 6047 section 2.4: the parameter must equal the object's METHOD.
		msg.AddAlternativeString(mail.ContentType("text/calendar; method="+method), m.Calendar)
		err := msg.AttachReader("invite.ics", strings.NewReader(m.Calendar), mail.WithFileContentType("application/ics"))
		if err != nil {
			return nil, &CallError{Field: "calendar", Reason: err.Error()}
		}
	}
	return msg, nil
}

// checkMail rejects values that would break the protocol or inject a header into the message.
func checkMail(m *event.Mail) error {
	switch m.TLS {
	case "", "starttls", "implicit", "none":
	default:
		return &CallError{Field: "tls", Reason: fmt.Sprintf("must be starttls, implicit or none; got %q", m.TLS)}
	}
	switch m.CalMethod {
	case "", "REQUEST", "CANCEL":
	default:
		return &CallError{Field: "calendar method", Reason: fmt.Sprintf("must be REQUEST or CANCEL; got %q", m.CalMethod)}
	}
	if m.Host == "" {
		return &CallError{Field: "host", Reason: "is required"}
	}
	if len(m.To) == 0 {
		return &CallError{Field: "to", Reason: "at least one recipient is required"}
	}
	for field, id := range map[string]string{"message id": m.MessageID, "references": m.References} {
		if strings.ContainsFunc(id, func(r rune) bool { return r <= ' ' || r >= 0x7f || r == '<' || r == '>' }) {
			return &CallError{Field: field, Reason: fmt.Sprintf("%q contains a character that is not allowed in a message ID", id)}
		}
	}
	return nil
}
