package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// readPatience is how long a webhook waits for the read of its record before its own values count.
const readPatience = 15 * time.Second

// ReadRecords requests the reads that webhooks are waiting for, and publishes the webhooks that can wait no longer. It returns when it
// must be called again, or zero. Call it also when a delivery to such a system has finished.
func (ms *Messenger) ReadRecords(dir Directory, now time.Time) (next time.Time) {
	for _, r := range *ms.Recipients {
		unrequested := slices.ContainsFunc(r.Record.Webhooks, func(w *tracking.Webhook) bool { return !w.Requested })
		if unrequested && len(r.Pending) == 0 { // any other delivery may read the record too
			ms.requestRead(dir, r, now)
		}
		reading := len(r.Pending) > 0
		for _, w := range r.Record.Webhooks {
			switch deadline := w.Since.Add(readPatience); {
			case w.Published:
			case reading && now.Before(deadline):
				next = times.Earlier(next, deadline)
			default:
				ms.publish(r, now, ms.system(r).PublishUnread(w, now))
			}
		}
		if !reading {
			r.Record.Webhooks = nil
		}
	}
	return next
}

// requestRead adds an update with one fact, if the mappings let any through. Its attempt reads the whole record.
func (ms *Messenger) requestRead(dir Directory, r *tracking.Recipient, now time.Time) {
	for _, w := range r.Record.Webhooks {
		w.Requested = true
	}
	roles, _, ok := ms.systemRow(dir, r.Integration)
	if !ok || !ms.Snapshot.SendsUpdates() {
		return
	}
	names := ms.differences(roles, r, everything)
	if slices.Contains(names, ms.Facts.StartFact()) {
		names = []string{ms.Facts.StartFact()}
	}
	if all := ms.Snapshot.AnnounceCurrent(names, tracking.ValuesOf(r)); len(all) > 0 {
		r.Expect(ms.notifyUpdate(r, roles[0].PersonKey(), event.Difference, ms.Facts.WithContext(all[0]), now))
		ms.Queue.newest().News = nil
	}
}

func (ms *Messenger) system(r *tracking.Recipient) recordsync.System {
	return recordsync.System{Recipient: r, Snapshot: ms.Snapshot}
}

// publish adds a notice for each of a system's events that is not nil.
func (ms *Messenger) publish(r *tracking.Recipient, now time.Time, events ...*event.Event) {
	for _, ev := range events {
		if ev != nil {
			ms.Queue.Add(Notice{Kind: NoticeWebhook, To: r.Address, At: now, Event: ev})
		}
	}
}
