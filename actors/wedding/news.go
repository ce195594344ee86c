package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// These methods tell the first message about a change from a repeat; see [event.News].

// updateNews returns what is new in an update that is not pending yet, or nil if all of it has been sent to the recipient before.
func (w *Wedding) updateNews(r *Recipient, u *Update, now time.Time) *event.News {
	b := w.briefAt(r)
	unsent := func(name string) bool {
		state, _ := w.factState(b, []*Recipient{r}, name)
		return state == NotNotified && w.stated(name)
	}
	rehired := u.Occasion == event.Introduction && r.told() // a system keeps its values after a removal
	if u.Occasion == event.CalendarOnly || !rehired && !slices.ContainsFunc(u.Facts, unsent) {
		return nil
	}
	news := &event.News{Since: now.UTC()}
	p := w.ParticipantOf(r.Owner)
	for _, c := range w.missedChanges(r, u.Facts...) {
		if p != nil && p.Joined.After(c.Accepted) {
			continue
		}
		since := c.Accepted
		if c.isDelay() { // it has waited for further adjustments on purpose
			since = c.Due
		}
		news.Since = earlier(news.Since, since)
		if c.Event.ID != "" {
			news.Causes = append(news.Causes, c.Event)
		}
	}
	return news
}

// reminderNews is like updateNews, for a reminder. That is news only if the person lacks a value that has never been sent to
// this address: the change was not routed to her, or has failed at her other addresses.
func (w *Wedding) reminderNews(key string, to Address, now time.Time) *event.News {
	var row Row
	b, all := w.Brief(key), w.recipientsOf(key)
	w.fill(&row, b, w.heldFacts(), all, w.ParticipantsOf(key)[0])
	for _, name := range row.Missing {
		here, _ := w.factState(b, []*Recipient{w.Peek(to)}, name)
		anywhere, _ := w.factState(b, all, name)
		if here == NotNotified && anywhere != StatePending {
			return &event.News{Since: now.UTC()}
		}
	}
	return nil
}
