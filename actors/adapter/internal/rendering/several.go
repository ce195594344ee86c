package rendering

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/event"
)

// Batch returns the events of each wedding, in the order of the weddings' dates, if they are updates or imported changes
// of several weddings. Otherwise it returns nil.
func Batch(events []*event.Event) (groups [][]*event.Event) {
	for _, ev := range events {
		standalone := ev.Type != event.WeddingUpdate && (ev.Intent == nil || !ev.Intent.Combine && !ev.Intent.Together)
		if ev.Current == nil || standalone {
			return nil
		}
		at := slices.IndexFunc(groups, func(group []*event.Event) bool { return group[0].Current.ID == ev.Current.ID })
		if at < 0 {
			at, groups = len(groups), append(groups, nil)
		}
		groups[at] = append(groups[at], ev)
	}
	if len(groups) < 2 {
		return nil
	}
	slices.SortStableFunc(groups, func(a, b []*event.Event) int { return strings.Compare(a[0].Current.Start, b[0].Current.Start) })
	return groups
}

// buildBatch builds one message in which each wedding has all that a message of its own would have. Cancellations come first.
func (t *Builder) buildBatch(groups [][]*event.Event) (_ *Message, p payload.Object, err error) {
	var parts []*Message
	for _, group := range groups {
		var n *Message
		if len(group) == 1 {
			n, p, err = t.Build(group[0])
		} else {
			n, p, err = t.BuildDigest(group)
		}
		if err != nil {
			return nil, nil, err
		}
		parts, n.More = append(parts, n.Parts()...), nil
	}
	slices.SortStableFunc(parts, func(a, b *Message) int { return a.urgency() - b.urgency() })
	parts[0].More, parts[0].Several = parts[1:], true
	return parts[0], p, nil
}

// each renders the message of each wedding separately, and joins the results. They get equal shares of limit.
func (n *Message) each(separator string, limit int, render func(part *Message, share int) string) string {
	var texts []string
	for _, part := range n.Parts() {
		own := *part
		own.More, own.Several = nil, false
		texts = append(texts, render(&own, limit/(len(n.More)+1)-len(separator)))
	}
	return strings.Join(texts, separator)
}
