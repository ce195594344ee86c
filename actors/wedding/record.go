package wedding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// RecordKey returns the key of the wedding's records in other systems. It never changes.
func (w *Wedding) RecordKey() string { return cmp.Or(w.KeptKey, facts.PublicID(w.ID)) }

// RecordKey returns the result of [Wedding.RecordKey].
func (e *Entry) RecordKey() string { return cmp.Or(e.KeptKey, facts.PublicID(e.ID)) }

// ChooseRecordKey gives a new wedding another record key than its ID, if that is taken. It prefers the ID's explicit form, which still
// leads to the wedding if a system's webhook returns it.
func (w *Wedding) ChooseRecordKey(taken func(key string) bool) {
	if !taken(w.ID) {
		return
	}
	name := w.Name()
	name.Kind = cmp.Or(name.Kind, event.WeddingID)
	w.KeptKey = name.String()
	if taken(w.KeptKey) {
		w.KeptKey += "-" + facts.Hash(w.Key())
	}
}

// System returns the rules for the wedding's record at an address.
func (w *Wedding) System(a tracking.Address) recordsync.System {
	return recordsync.System{Recipient: w.Recipients.Peek(a), Snapshot: w.Snapshot()}
}

// LinkRecord links the wedding to a record in an integration's system, and sends it all facts. An empty ID removes the link.
func (w *Wedding) LinkRecord(dir Directory, integration, id string, now time.Time) {
	collect.Put(&w.Records, integration, id)
	w.Messenger().Relink(w.Bind(dir), integration, now)
}

// ScreenWebhook finds the changes in a webhook from a system that keeps a record of the wedding.
func (w *Wedding) ScreenWebhook(integration string, hook recordsync.Webhook, now time.Time) recordsync.Screening {
	defer w.Conflicts().note(w.Conflicts().recordKeys())
	return w.System(tracking.Address{Integration: integration}).Screen(hook, now)
}

// ReadRecords requests the reads of records that webhooks are waiting for. It returns when it must be called again, or zero.
func (w *Wedding) ReadRecords(dir Directory, now time.Time) (next time.Time) {
	if !slices.ContainsFunc(w.Recipients, func(r *tracking.Recipient) bool { return len(r.Record.Webhooks) > 0 }) {
		return next
	}
	defer w.Conflicts().note(w.Conflicts().recordKeys())
	return w.Messenger().ReadRecords(w.Bind(dir), now)
}

// noteProposals notes what a system's record has, after a statement from its webhook has been merged.
func (w *Wedding) noteProposals(s *facts.Statement) {
	integration, fromWebhook := strings.CutPrefix(s.Source, event.WebhookSource)
	if to := (tracking.Address{Integration: integration}); fromWebhook && tracking.WasSent(w.Recipients.Peek(to)) {
		w.System(to).NoteProposals(s.Stamp)
	}
}
