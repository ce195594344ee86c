package tracking

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Webhook is a system's report of a change to its record, which waits until the record has been read.
type Webhook struct {
	Event *event.Event `json:"event"`           // with the webhook's own values
	Facts []string     `json:"facts,omitempty"` // see record.Change

	Number    uint64    `json:"number"`
	Since     time.Time `json:"since"`               // when the first of the webhooks that it replaces arrived
	Requested bool      `json:"requested,omitempty"` // a read has been requested since it arrived
	Published bool      `json:"published,omitempty"` // the read has taken too long, so its own values have counted
}

// AddWebhook adds a webhook in place of any about the same facts, whose read it shares.
func (s *RecordState) AddWebhook(ev *event.Event, names []string, now time.Time) {
	s.Received++
	added := &Webhook{Event: ev, Facts: names, Number: s.Received, Since: now.UTC()}
	at := slices.IndexFunc(s.Webhooks, func(old *Webhook) bool { return slices.Equal(old.Facts, names) })
	if at < 0 {
		s.Webhooks = append(s.Webhooks, added)
		return
	}
	if old := s.Webhooks[at]; !old.Published {
		added.Since = old.Since
	}
	s.Webhooks[at] = added
}

// TakeWebhooks removes and returns the webhooks up to a number.
func (s *RecordState) TakeWebhooks(upTo uint64) []*Webhook {
	taken := collect.Filter(s.Webhooks, func(w *Webhook) bool { return w.Number <= upTo })
	s.Webhooks = collect.Filter(s.Webhooks, func(w *Webhook) bool { return w.Number > upTo })
	return taken
}

// Announces reports whether any of some webhooks is about a fact.
func Announces(webhooks []*Webhook, name string) bool {
	return slices.ContainsFunc(webhooks, func(w *Webhook) bool { return slices.Contains(w.Facts, name) })
}
