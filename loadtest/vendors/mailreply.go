package vendors

import (
	"bytes"
	"mime"
	"net/mail"
	"net/textproto"
	"strings"
	"time"
	"uuid"
)

// MailReply returns the webhook with a reply to a received mail, whose plain text it quotes below its own. No server
// has verified its sender.
func MailReply(r Receipt, from, text string, at time.Time) Webhook {
	sender, _ := new(mime.WordDecoder).DecodeHeader(r.Header.Get("From")) // it is in UTF-8
	var quotation strings.Builder
	if msg, err := mail.ReadMessage(bytes.NewReader(r.Body)); err == nil {
		// The simulator has refused any mail that cannot be read.
		_ = eachPart(textproto.MIMEHeader(msg.Header), msg.Body, func(media string, _ map[string]string, body []byte) error {
			if media == "text/plain" {
				quotation.WriteString("On " + at.Format("Mon, 2 Jan 2006 at 15:04") + ", " + sender + " wrote:\r\n")
				for line := range strings.Lines(string(body)) {
					quotation.WriteString("> " + line)
				}
			}
			return nil
		})
	}
	id := r.Header.Get("Message-Id")
	return Webhook{Type: "mail", Data: map[string]any{"raw": strings.Join([]string{
		"From: " + from, "To: " + r.Header.Get("From"), "Subject: Re: " + r.Header.Get("Subject"), "Date: " + at.Format(time.RFC1123Z),
		"Message-ID: <" + uuid.New().String() + "@" + emailServer + ">", "In-Reply-To: " + id, "References: " + r.Header.Get("References") + " " + id,
		"MIME-Version: 1.0", "Content-Type: text/plain; charset=UTF-8", "",
		text, "", quotation.String(),
	}, "\r\n")}}
}
