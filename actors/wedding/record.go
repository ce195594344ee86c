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

// Systems are the vendors' systems that keep a record of a wedding.
type Systems struct{ w *Wedding }

// Systems returns the rules for the wedding's records.
func (w *Wedding) Systems() Systems { return Systems{w} }

// At returns the rules for the wedding's record at an address.
func (sy Systems) At(a tracking.Address) recordsync.System {
	return recordsync.System{Recipient: sy.w.Recipients.Peek(a), Snapshot: sy.w.Snapshot()}
}

// LinkRecord links the wedding to a record in an integration's system, and sends it all facts. An empty ID removes the link.
func (sy Systems) LinkRecord(dir Directory, integration, id string, now time.Time) {
	collect.Put(&sy.w.Records, integration, id)
	sy.w.Messenger().Relink(sy.w.Bind(dir), integration, now)
}

// ScreenWebhook finds the changes in a webhook from a system that keeps a record of the wedding.
func (sy Systems) ScreenWebhook(integration string, hook recordsync.Webhook, now time.Time) recordsync.Screening {
	defer sy.w.Conflicts().note(sy.w.Conflicts().recordKeys())
	return sy.At(tracking.Address{Integration: integration}).Screen(hook, now)
}

// ReadRecords requests the reads of records that webhooks are waiting for. It returns when it must be called again, or zero.
func (sy Systems) ReadRecords(dir Directory, now time.Time) (next time.Time) {
	if !slices.ContainsFunc(sy.w.Recipients, func(r *tracking.Recipient) bool { return len(r.Record.Webhooks) > 0 }) {
		return next
	}
	defer sy.w.Conflicts().note(sy.w.Conflicts().recordKeys())
	return sy.w.Messenger().ReadRecords(sy.w.Bind(dir), now)
}

// noteProposals notes what a system's record has, after a statement from its webhook has been merged.
func (sy Systems) noteProposals(s *facts.Statement) {
	integration, fromWebhook := strings.CutPrefix(s.Source, event.WebhookSource)
	if to := (tracking.Address{Integration: integration}); fromWebhook && tracking.WasSent(sy.w.Recipients.Peek(to)) {
		sy.At(to).NoteProposals(s.Stamp)
	}
}
