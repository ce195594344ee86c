package analytics

import (
	"context"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/analytics/queries"
)

// MessageRow is a text that was sent to a person.
type MessageRow struct {
	At       time.Time `json:"at" doc:"When the text was last sent."`
	Accepted bool      `json:"accepted" doc:"Whether the vendor accepted it."`
	Subject  string    `json:"subject,omitempty" doc:"The subject of a mail, Slack's notification, or the name of a WhatsApp template."`
	Text     string    `json:"text,omitempty" doc:"The plain text, or a template's values, with [link] in place of each link. A notice to the planner has none."`
	Channel  string    `json:"-"`
	Weddings []string  `json:"-"` // an ID is empty if an event names no wedding
}

// Messages returns the distinct texts that were sent for a delivery, oldest first.
func (s *Store) Messages(ctx context.Context, deliveryID string) (all []MessageRow, err error) {
	var m MessageRow
	dest := []any{&m.At, &m.Accepted, &m.Channel, &m.Weddings, &m.Subject, &m.Text}
	err = eachRow(with(ctx, clickhouse.Parameters{"delivery": param(deliveryID)}), s.conn, queries.Messages, dest, func() { all = append(all, m) })
	return all, wrap("messages of "+deliveryID, err)
}

func newMessageBlock() *block {
	return newBlock("messages",
		value("delivery_id", func(o *origin) string { return o.Delivery.ID }),
		value("at", sentAt),
		value("accepted", func(o *origin) bool { return o.Delivery.Result != nil }), // a failed attempt is recorded without a result
		value("channel", func(o *origin) string { return o.Delivery.Channel }),
		value("wedding_ids", func(o *origin) []string { return append([]string{wedding(o)}, otherWeddings(o)...) }),
		label("agency", agency),
		value("recipient", func(o *origin) string { return o.Delivery.Message.To }),
		value("subject", func(o *origin) string { return o.Delivery.Message.Subject }),
		value("body", func(o *origin) string { return o.Delivery.Message.Text }))
}

func sentAt(o *origin) time.Time {
	if o.attempt == nil { // another message has included the delivery
		return finishedAt(o)
	}
	return instant(o.attempt.StartedAt)
}
