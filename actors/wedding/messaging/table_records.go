package messaging

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// RecordLink says which of a system's records is the wedding's.
type RecordLink struct {
	Label    string `json:"label" doc:"The vendor's name for a record's id, such as Event ID."`
	ID       string `json:"id,omitempty" doc:"Omitted if the wedding is not linked."`
	Required bool   `json:"required,omitempty" doc:"The system gets nothing about a wedding that is not linked."`
}

// addRecord completes the row of a system that keeps a record of the wedding.
func (tb *Table) addRecord(row *Row, r *tracking.Recipient, m tracking.Method) {
	for name, known := range r.Record.Baseline {
		keepsCount := name == facts.GuestCount && known != facts.ValueID(name, "") // a booking's count cannot be cleared
		if failure, ok := r.Failures[name]; ok && (failure.Value != "" || keepsCount) {
			collect.Put(&row.Omitted, name, failure.Reason)
		}
	}
	for _, name := range row.Missing {
		if r.Failures[name].Reason == record.ReasonEdited {
			collect.Put(&row.Omitted, name, record.ReasonEdited)
		}
	}
	unread := slices.ContainsFunc(r.Record.Webhooks, func(w *tracking.Webhook) bool { return w.Published })
	switch last := r.Failures[tb.Facts.StartFact()]; {
	case row.State != tracking.Delivered:
	case unread: // the webhook's values may be outdated
		row.State = tracking.StatePending
	case m.Link != nil && m.Link.Required && last.Outcome == event.Dead: // the booking could not be read, and may be gone
		row.State, row.Reason = tracking.Failed, last.Reason
	}
	if m.Link != nil {
		row.Record = &RecordLink{Label: m.Link.Label, ID: tb.Snapshot.Records[m.Integration], Required: m.Link.Required}
	}
	if tb.lacksLink(m) {
		row.State, row.Reason = tracking.NotNotified, record.ReasonNotLinked
	}
}

// lacksLink reports whether a system gets nothing until the wedding is linked. The settings or an event may name the record, so that
// is only known after an attempt.
func (tb *Table) lacksLink(m tracking.Method) bool {
	id, decided := tb.Snapshot.Records[m.Integration]
	if m.Link == nil || !m.Link.Required || id != "" {
		return false
	}
	r := tb.Recipients.Peek(m.Address)
	for _, failure := range r.Failures {
		if failure.Reason == record.ReasonNotLinked {
			return true
		}
	}
	return decided || m.Link.Default == "" && len(r.Delivered) == 0
}

// omittedAsExpected reports whether the systems' records lack a fact for good, and its value has not changed since. A venue's booking
// does not say where the venue is, for example.
func (tb *Table) omittedAsExpected(recipients []*tracking.Recipient, name string) bool {
	return len(recipients) > 0 && !slices.ContainsFunc(recipients, func(r *tracking.Recipient) bool {
		known, omitted := r.Record.Baseline[name]
		switch reason := r.Failures[name].Reason; {
		case !omitted, name == facts.Status, record.NeedsAttention(reason):
			return true
		case reason == record.ReasonCalledOff, name == facts.End:
			return false
		}
		return known != facts.ValueID(name, tb.Snapshot.Current(name).Value)
	})
}
