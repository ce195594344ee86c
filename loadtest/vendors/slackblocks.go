package vendors

import (
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// slackMessage holds the message fields that Slack validates.
type slackMessage struct {
	Channel  string       `json:"channel"`
	Text     string       `json:"text"`
	Blocks   []slackBlock `json:"blocks"`
	Metadata *struct {
		Type    string            `json:"event_type"`
		Payload map[string]string `json:"event_payload"`
	} `json:"metadata"`
}

type slackBlock struct {
	Type     string            `json:"type"`
	BlockID  string            `json:"block_id"`
	Text     *slackText        `json:"text"`
	Fields   []slackText       `json:"fields"`
	Elements []json.RawMessage `json:"elements"`
}

type slackButton struct {
	Type  string    `json:"type"`
	Text  slackText `json:"text"`
	Value string    `json:"value"`
	URL   string    `json:"url"`
}

type slackText struct {
	Type string `json:"type"`
	Text string `json:"text"`
}

// check returns Slack's error code for an invalid message, or "".
func (m *slackMessage) check() string {
	switch {
	case m.Text == "" && len(m.Blocks) == 0:
		return "no_text"
	case utf8.RuneCountInString(m.Text) > 40_000:
		return "msg_too_long"
	case len(m.Blocks) > 50:
		return "invalid_blocks"
	case m.Metadata != nil && m.Metadata.Type == "":
		return "invalid_metadata_format"
	}
	for i := range m.Blocks {
		if !m.Blocks[i].valid() {
			return "invalid_blocks"
		}
	}
	return ""
}

func (b *slackBlock) valid() bool {
	if utf8.RuneCountInString(b.BlockID) > 255 {
		return false
	}
	switch b.Type {
	case "header":
		return b.Text != nil && b.Text.Type == "plain_text" && b.Text.within(150)
	case "section":
		tooLong := b.Text != nil && !b.Text.within(3000)
		empty := b.Text == nil && len(b.Fields) == 0
		if tooLong || empty || len(b.Fields) > 10 {
			return false
		}
		return !slices.ContainsFunc(b.Fields, func(t slackText) bool { return !t.within(2000) })
	case "context":
		return validElements(b.Elements, 10, func(t *slackText) bool { return t.within(3000) })
	case "actions":
		return validElements(b.Elements, 25, func(e *slackButton) bool {
			labeled := e.Type == "button" && e.Text.Type == "plain_text" && e.Text.within(75)
			return labeled && len(e.Value) <= 2000 && len(e.URL) <= 3000
		})
	case "divider":
		return true
	}
	return false
}

func validElements[T any](elements []json.RawMessage, most int, valid func(*T) bool) bool {
	for _, raw := range elements {
		var e T
		if json.Unmarshal(raw, &e) != nil || !valid(&e) {
			return false
		}
	}
	return len(elements) > 0 && len(elements) <= most
}

func (t *slackText) within(limit int) bool {
	n := utf8.RuneCountInString(t.Text)
	knownType := t.Type == "plain_text" || t.Type == "mrkdwn"
	return knownType && n > 0 && n <= limit
}
