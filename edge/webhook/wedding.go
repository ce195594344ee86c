package webhook

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
)

// weddingOf returns the wedding that a message is about, so that exports and erasures find the event. It uses
// the ID from the vendor or the payload first, then the integration's owner, then the channel. It returns "" if
// the ID is to be taken from the payload.
func weddingOf(in event.Integration, channel string, m *event.Message) string {
	var ids struct {
		WeddingID any `json:"weddingId"`
		CoupleID  any `json:"coupleId"`
	}
	_ = event.Decode(m.Payload, &ids) // a payload that is not an object is rejected later
	if m.WeddingID != "" || ids.WeddingID != nil || ids.CoupleID != nil {
		return m.WeddingID
	}
	var captured map[string]string
	if p, err := event.ParsePattern(in.Channel); err == nil {
		captured, _ = p.Match(channel)
	}
	ev := event.Event{Channel: channel, WeddingID: cmp.Or(in.Owner["weddingId"], in.Owner["coupleId"])}
	return ev.Wedding(captured)
}

// owner is the author of an integration's events, even after the integration has been deleted.
type owner map[string]string

// Author implements [ingest.Author].
func (o owner) Author(string, []string) map[string]string { return o }
