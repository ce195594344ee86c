package adapter

import (
	"encoding/json"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
)

// Block Kit size limits, in characters (docs.slack.dev, reference of each block).
const (
	slackMaxBlocks  = 50
	slackMaxHeader  = 150
	slackMaxSection = 3000
	slackMaxFields  = 10 // in one section
	slackMaxField   = 2000
	slackMaxText    = 40000 // Slack truncates longer text
	slackMaxBlockID = 255
)

type slackMessage struct {
	Text   string       `json:"text"` // for notifications and clients that cannot show blocks
	Blocks []slackBlock `json:"blocks"`
}

type slackBlock struct {
	Type     string      `json:"type"`
	BlockID  string      `json:"block_id,omitempty"`
	Text     *slackText  `json:"text,omitempty"`
	Fields   []slackText `json:"fields,omitempty"`
	Elements []slackText `json:"elements,omitempty"`
}

type slackText struct {
	Type     string `json:"type"`
	Text     string `json:"text"`
	Verbatim bool   `json:"verbatim,omitempty"` // so that "@channel" in a note does not notify the channel
}

func mrkdwn(s string) slackText { return slackText{Type: "mrkdwn", Text: s, Verbatim: true} }

// Encode builds a message from a header, the facts as fields, the schedule, the notes and a context line.
// Incoming webhooks do not accept metadata, so block IDs identify the message: the header has the event ID, and
// the context line has the delivery ID.
func (c *slackConn) Encode(ev *event.Event) (json.RawMessage, error) {
	n, _, err := c.builder.build(ev)
	if err != nil {
		return nil, err
	}
	return c.message(ev, n)
}

// message renders the notice for ev as a Block Kit message.
func (c *slackConn) message(ev *event.Event, n *notice) (json.RawMessage, error) {
	m := slackMessage{
		Text: slackEscape(n.heading(), slackMaxText),
		Blocks: []slackBlock{{
			Type: "header", BlockID: clip(ev.ID, slackMaxBlockID),
			Text: &slackText{Type: "plain_text", Text: shorten(n.heading(), slackMaxHeader)},
		}},
	}
	for lines := n.lines; len(lines) > 0; {
		count := min(len(lines), slackMaxFields)
		fields := make([]slackText, count)
		for i, l := range lines[:count] {
			label := "*" + slackEscape(l.label, 100) + "*\n"
			fields[i] = mrkdwn(label + slackEscape(l.value, slackMaxField-utf8.RuneCountInString(label)))
		}
		m.Blocks = append(m.Blocks, slackBlock{Type: "section", Fields: fields})
		lines = lines[count:]
	}
	section := func(label, text string) {
		t := mrkdwn("*" + label + "*\n" + slackEscape(text, slackMaxSection-len(label)-3))
		m.Blocks = append(m.Blocks, slackBlock{Type: "section", Text: &t})
	}
	if len(n.schedule) > 0 {
		section(n.words.schedule, strings.Join(n.schedule, "\n"))
	}
	if n.notes != "" {
		section(n.words.notes, n.notes)
	}
	m.Blocks = append(m.Blocks, slackBlock{Type: "context", BlockID: event.DeliveryID(ev.Channel, ev.ID, c.id), Elements: []slackText{
		mrkdwn(slackEscape(ev.Type+" · "+ev.OccurredAt.Format(time.RFC3339), slackMaxField)),
	}})
	return writeJSON(m)
}

// slackEscape escapes the three mrkdwn control characters and truncates the result to n characters. It never
// cuts inside a character or an escape sequence.
func slackEscape(s string, n int) string {
	var b strings.Builder
	count := 0
	for i, r := range s {
		piece := string(r)
		switch r {
		case '&':
			piece = "&amp;"
		case '<':
			piece = "&lt;"
		case '>':
			piece = "&gt;"
		}
		size := utf8.RuneCountInString(piece)
		last := i+utf8.RuneLen(r) >= len(s)
		if count+size > n || count+size == n && !last {
			b.WriteString("…")
			break
		}
		count += size
		b.WriteString(piece)
	}
	return b.String()
}
