package sms

import (
	"cmp"
	"encoding/json"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// Values of the stop_hint setting.
const (
	stopFirst  = "first"
	stopAlways = "always"
)

// smsBody is the stored form of a message. Call adds the recipient.
type smsBody struct {
	Text   string          `json:"text"`
	Unsaid protocol.Unsaid `json:"unsaid,omitempty"`
}

// Encode renders the event as a short text message.
func (c *smsConn) Encode(ev *event.Event) (json.RawMessage, error) {
	n, p, err := c.builder.Build(ev)
	if err != nil {
		return nil, err
	}
	if code := p.Scalar(payload.Code); ev.Type == event.TypeAddressCode && code != "" { // one segment is enough
		short := &rendering.Message{Words: n.Words, Title: n.Title + n.Words.Colon + plain.OneLine(code), First: true}
		return c.text(short, cmp.Or(c.planner, plain.Shorten(plain.OneLine(p.Scalar(payload.From)), 60)))
	}
	return c.text(n, c.planner)
}

// EncodeDigest implements Digester.
func (c *smsConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, _, err := c.builder.BuildDigest(events)
	if err != nil {
		return nil, err
	}
	return c.text(n, c.planner)
}

// text renders a message as an smsBody, followed by the sender's name and the way to opt out.
func (c *smsConn) text(n *rendering.Message, sender string) (json.RawMessage, error) {
	var footer string
	if sender != "" {
		footer = "\n- " + sender
	}
	canReply := !strings.ContainsFunc(c.from, unicode.IsLetter) // a sender name receives nothing
	hintDue := c.stopHint == stopAlways || c.stopHint == stopFirst && n.First
	if canReply && hintDue {
		footer += "\n" + n.Words.Say("Reply STOP to opt out.")
	}
	size := utf8.RuneCountInString(footer) + len("..") // a heading that was cut ends with three dots
	text, unsaid := brief(n, size)
	return payload.WriteJSON(smsBody{Text: plainPunctuation.Replace(text + footer), Unsaid: unsaid})
}

// Transcribe returns the text of a stored body.
func (*smsConn) Transcribe(body []byte) (subject, text string, err error) {
	var b smsBody
	err = event.Decode(body, &b)
	return "", b.Text, err
}

// brief returns the shortest text that is complete, or else one that refers to the link. It leaves reserved characters free.
func brief(n *rendering.Message, reserved int) (text string, unsaid protocol.Unsaid) {
	for _, most := range []int{smsMaxText, smsFullText} {
		text = n.Brief(most-reserved, smsLimit-reserved)
		if unsaid = n.Unsaid(text); len(unsaid) == 0 && !strings.HasSuffix(text, n.Words.Shortened()) {
			return text, nil
		}
	}
	for _, part := range n.Parts() {
		part.Abridged = len(unsaid[part.Wedding]) > 0 && !part.Cancels
	}
	text = n.Brief(smsFullText-reserved, smsLimit-reserved)
	return text, n.Unsaid(text)
}

// plainPunctuation replaces the typographic marks that GSM-7 lacks, and that keyboards insert automatically.
var plainPunctuation = strings.NewReplacer(nbsp, " ", "\u202f", " ", "…", "...", "‘", "'", "’", "'", "“", `"`, "”", `"`, "„", `"`, "–", "-", "—", "-")

const nbsp = "\u00a0"

// inGSM returns the catalogs by language, without the characters that are outside GSM-7 (3GPP TS 23.038). A single one
// would more than double the cost of a message. What users wrote is not changed.
var inGSM = sync.OnceValue(func() map[string]*wording.Catalog {
	fold := strings.NewReplacer(
		"«"+nbsp, `"`, nbsp+"»", `"`, "«", `"`, "»", `"`,
		nbsp, " ", "’", "'", "º", "", "á", "a", "í", "i", "ó", "o", "ú", "u", "â", "a", "ê", "e", "î", "i", "ô", "o", "û", "u", "ç", "c", "À", "A",
	)
	all := map[string]*wording.Catalog{}
	for _, code := range wording.Languages() {
		all[code] = wording.In(code).Map(fold.Replace)
	}
	return all
})

// UseEventTypes makes the messages follow the product's declarations.
func (c *smsConn) UseEventTypes(types custom.Types) { c.builder.UseEventTypes(types) }
