package compose

import (
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// A note is never dropped, so it can arrive after a cancellation or a removal. It is then labeled as earlier.

// findDismissed marks the parts of a section without message content whose reader has been removed since they were published.
func (c *Composer) findDismissed(ctx context.Context, d *event.Delivery, s *section) {
	reader := c.pendingMessageOf(d, s.parts).Owner
	if reader == nil {
		return
	}
	w, _ := c.Weddings.At(ctx, s.content.Wedding) // after an error, the events are sent as they are
	for i, p := range s.parts {
		s.parts[i].dismissed = w != nil && w.Participants.RemovedSince(reader, p.statement)
	}
}

// isEarlier reports whether a part was published while its reader was still needed, and she no longer is.
func (s *section) isEarlier(p part) bool {
	if s.message == nil {
		return p.dismissed && !p.cancels()
	}
	ended := s.message.Ended
	return !ended.IsZero() && p.statement != nil && p.event.Stamp().At < ended.UnixMicro()
}

// listEarlierNotes tells the adapter which notes to label. It takes each part's mapped event, and may replace it with a copy.
func (s *section) listEarlierNotes(events []*event.Event) {
	if !slices.ContainsFunc(s.parts, s.isEarlier) {
		return
	}
	var notes []string
	for i, p := range s.parts {
		note := strings.TrimSpace(readFields(events[i].Payload).text(fieldNotes))
		notes = slices.DeleteFunc(notes, func(earlier string) bool { return earlier == note })
		if note != "" && s.isEarlier(p) {
			notes = append(notes, note)
		}
	}
	for i, ev := range events {
		events[i] = new(*ev)
		events[i].EarlierNotes = notes
	}
}
