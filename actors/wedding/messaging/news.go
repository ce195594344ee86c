package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// updateNews returns what is new in an update that is not pending yet, or nil if all of it has been sent to the recipient before. It
// thus tells the first message about a change from a repeat.
func (ms *Messenger) updateNews(r *tracking.Recipient, u *Update, now time.Time) *event.News {
	b := ms.Tracker.BriefAt(r)
	unsent := func(name string) bool {
		state, _ := ms.Tracker.FactState(b, []*tracking.Recipient{r}, name)
		return state == tracking.NotNotified && ms.Facts.Stated(name)
	}
	rehired := u.Occasion == event.Introduction && tracking.WasSent(r) // a system keeps its values after a removal
	if u.Occasion == event.CalendarOnly || !rehired && !slices.ContainsFunc(u.Facts, unsent) {
		return nil
	}
	p, due := ms.Team.ParticipantOf(r.Owner), ms.delayDue()
	if p == nil || due.IsZero() || !p.Joined.Before(ms.Adjusting.First) || !slices.ContainsFunc(u.Facts, movesWithDelay) {
		return &event.News{Since: now.UTC()}
	}
	// The wait for further adjustments is intended, so it is no latency.
	return &event.News{Since: times.Earlier(now, due).UTC(), Causes: slices.Clone(ms.Adjusting.Causes)}
}

// reminderNews returns what is new in a reminder, or nil. A reminder is news only if the person lacks a value that has never been sent
// to this address: the change was not routed, or has failed at the other addresses. astray means that a message will not arrive,
// although it may still be pending.
func (ms *Messenger) reminderNews(key string, to tracking.Address, astray bool, now time.Time) *event.News {
	var row Row
	b, all := ms.Snapshot.Brief(key), ms.Tracker.RecipientsOf(key)
	ms.Table.fill(&row, b, ms.Facts.Names(), all, ms.Team.ParticipantsOf(key)[0])
	for _, name := range row.Missing {
		here, _ := ms.Tracker.FactState(b, []*tracking.Recipient{ms.Recipients.Peek(to)}, name)
		anywhere, _ := ms.Tracker.FactState(b, all, name)
		if here == tracking.NotNotified && (astray || anywhere != tracking.StatePending) {
			return &event.News{Since: now.UTC()}
		}
	}
	return nil
}
