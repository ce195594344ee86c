package actors

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/pipeline/subscription"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// Erase removes a couple's or a person's data from the log: the events that mention them, the pending deliveries
// and dead letters of those events, a couple's profile sync state and, if requested, the records. Deliveries in
// memory are skipped with the reason event.ReasonErased. Calls in flight are not cancelled. A couple is erased under
// all IDs of its wedding, together with the wedding. Other weddings lose the parts that mention the subject.
//
// Erase repeats until it finds nothing more, and returns the counts of removed and remaining items. Items remain
// only if matching events are still being published. After an error or a crash, call it again.
func (s *System) Erase(ctx context.Context, what erasure.Erase) (removed, left eraser.Erased, err error) {
	return s.eraser.Erase(ctx, what)
}

// SyncClientProfiles sends client profiles to an integration's vendor. It returns the status of the sync once the
// deliveries are durable; use ClientProfileSync to follow it. An empty syncID starts a new sync, and an existing
// one adds clients to that sync.
//
// Each profile that the vendor does not have yet becomes a normal delivery, which is ordered per client, signed,
// retried and recorded. The call is idempotent, so repeat it after an error or a crash.
//
// A profile that is invalid or cannot be encoded fails on its own. The whole call fails, and sends nothing, with
// routing.ErrUnknown, submit.ErrPassedOver (the integration is disabled), profiles.ErrNoProfiles, profiles.ErrSyncReused,
// an *event.FieldError if no profile is valid, or a configuration error such as *contract.SettingsError.
func (s *System) SyncClientProfiles(ctx context.Context, id, syncID string, profiles []event.Profile) (event.ProfileSync, error) {
	return s.profiles.Sync(ctx, id, syncID, profiles)
}

// ClientProfileSync returns the status of a sync, which is kept for a week after its last change. It returns
// journal.ErrNotFound if the sync does not exist.
func (s *System) ClientProfileSync(ctx context.Context, id, syncID string) (event.ProfileSync, error) {
	return s.profiles.Status(ctx, id, syncID)
}

// TellFailures publishes event.DeliveriesFailed for new dead letters until ctx is done. Run it on only one node.
func (s *System) TellFailures(ctx context.Context) error {
	s.notices.WatchFailures(ctx)
	return nil
}

// TellOutages notifies owners of outages of their systems until ctx is done. Run it on only one node.
func (s *System) TellOutages(ctx context.Context) error {
	s.notices.WatchOutages(ctx)
	return nil
}

// FindEvent returns the events with the given ID on all channels that match pattern. An event that was published
// on several channels has a copy on each. The search starts with the newest events. It returns logops.ErrTooFar if ctx
// ends first, and journal.ErrNotFound if there is no such event.
func (s *System) FindEvent(ctx context.Context, id, pattern string) ([]*event.Event, error) {
	return logops.FindEvent(ctx, s.cfg.Journal.Log, id, pattern)
}

// Replay requeues a dead letter under its original delivery ID. The delivery goes through its usual lane, circuit
// breaker and rate limits. The event is encoded again with the current mapping, so that fixes take effect.
//
// Replay returns journal.ErrNotFound if the dead letter does not exist. It keeps the dead letter and returns an
// error if the integration is gone (routing.ErrUnknown), if routing would no longer send the event to the integration and
// recipient (submit.ErrPassedOver), or if the event still cannot be encoded. Client profiles and deliveries from
// [System.Deliver] need no mapping. If the recipient has newer values of everything in it, Replay records the
// delivery as superseded and returns it with submit.ErrSuperseded.
func (s *System) Replay(ctx context.Context, seq uint64) (*event.Delivery, error) {
	return s.resend.Replay(ctx, seq)
}

// Supersedes reports whether newer has later values of everything in older, for the same recipient. If it has,
// replay newer first.
func Supersedes(newer, older *event.DeadLetter) bool {
	a, b := &newer.Delivery, &older.Delivery
	if a.Integration != b.Integration || a.Recipient != b.Recipient || len(b.Digest) > 1 || older.Incoming != nil {
		return false
	}
	return tracking.Supersedes(&newer.Event, &older.Event)
}

// Backfill sends one batch of past events to an integration, using the current mappings. It returns once the
// deliveries are durable.
//
// Events are sent in order and regardless of quiet hours, even if they were sent before. Each run uses new delivery
// IDs, so that a recipient does not discard them as duplicates. An event is skipped if the recipient gets newer
// values of everything in it from after the end of the range.
//
// Backfill returns routing.ErrUnknown if the integration does not exist, and submit.ErrPassedOver if it is disabled.
func (s *System) Backfill(ctx context.Context, id string, b resend.Backfill) (resend.BackfillPart, error) {
	return s.resend.Backfill(ctx, id, b)
}

// Resend carries out the next part of a run that sends a system its upcoming weddings again, and updates the run. It returns once
// that part is durable. After an error, repeat the call with the run as it was before.
//
// Resend returns the errors of Backfill, and a *resend.ImpossibleError if the integration is not a system.
func (s *System) Resend(ctx context.Context, run *resend.Run) error {
	return s.resend.Resend(ctx, run)
}

// ResendDelivery sends a system what a finished delivery has sent it, under a new delivery ID. It returns the errors of Resend, and
// a *resend.ImpossibleError if the event has expired or the system may no longer receive it.
func (s *System) ResendDelivery(ctx context.Context, d *event.Delivery) (resend.Resent, error) {
	return s.resend.ResendDelivery(ctx, d)
}

// Deliver sends an event from the log to one integration, regardless of the mappings. It returns the delivery once
// it is durable. Like any other delivery, it is ordered within its channel, signed, retried and recorded. If a
// mapping also routes the event there, the two deliveries are deduplicated (but see Config.Direct).
//
// Deliver returns routing.ErrUnknown if the integration does not exist. It returns submit.ErrPassedOver if the integration is
// disabled, is the source of the event or has a different owner. It can also return an error from the adapter,
// such as adapter.ErrUnsupported.
func (s *System) Deliver(ctx context.Context, id string, ev *event.Event) (*event.Delivery, error) {
	return s.resend.Deliver(ctx, id, ev)
}

// Progress returns the status of the deliveries of events in the log, limited to those for which sees returns true.
// It reads the record log and asks the integrations' actors about pending deliveries. It waits up to wait for all
// deliveries to finish, and for the events' weddings to store them; see [status.ErrUnapplied].
func (s *System) Progress(ctx context.Context, events []*event.Event, wait time.Duration, sees func(integration, channel string) bool) ([]status.Progress, error) {
	return s.status.Progress(ctx, events, wait, sees)
}

// Explain sets the holds of pending deliveries. It needs their IDs and integrations, and the NextAttempt of those that are held.
func (s *System) Explain(ctx context.Context, deliveries []*status.Progress) {
	s.status.Explain(ctx, deliveries)
}

// Live returns the sum of all nodes' statistics for the last hour, and the names of the nodes that did not respond.
// The sum omits those nodes and any that have stopped. q must be valid.
func (s *System) Live(ctx context.Context, q live.Query) (sum live.Report, silent []string) {
	return s.status.Live(ctx, q)
}

// Test sends one of the adapter's sample events to an integration's vendor and returns the attempt. The vendor
// receives a real message. The call takes a call slot, but bypasses the log and the integration's own circuit
// breaker, rate limits and pause. It is not recorded. An empty eventType selects the first sample.
//
// If the integration shares an account, the test obeys the account's state and rate limit and counts toward the
// owner's budget. If the account or a lack of call slots prevents the call, the attempt gives the reason.
//
// Test returns routing.ErrUnknown if the integration does not exist, and an *event.OwnerLimitError if its owner has reached
// a limit. It returns contract.ErrUntestable if there is no sample of that type, the sample cannot be encoded, or the
// integration publishes to a wedsync channel. If the integration is misconfigured, it returns an error such as a
// *contract.SettingsError.
func (s *System) Test(ctx context.Context, id, eventType string) (event.Attempt, error) {
	return s.oneoff.Test(ctx, id, eventType)
}

// Tell is like Test, but sends the given event. The integration does not have to be stored.
func (s *System) Tell(ctx context.Context, entry *registry.Entry, ev event.Event) (event.Attempt, error) {
	return s.oneoff.Tell(ctx, entry, ev)
}

// TellNow sends an event to its mapped integrations immediately, without using the log. It is meant for alerts while
// the log is unavailable. It ignores circuit breakers, rate limits and budgets, and records nothing.
//
// told is the set of delivery IDs to skip, and TellNow adds the deliveries that succeed. Deliveries that fail, are
// paused or fall in quiet hours are left for a later call. The error describes the failures.
func (s *System) TellNow(ctx context.Context, ev event.Event, told map[string]bool) error {
	return s.oneoff.TellNow(ctx, ev, told)
}

// Subscribe calls handler for each event that any node appends from now on to a channel that matches pattern (see
// event.ParsePattern). Events are passed once each, one at a time and in log order. They are read from the log, so
// a slow handler misses none as long as the log retains them.
//
// The subscription ends when the system stops or stop is called. stop waits for a running handler, so the handler
// must not call it.
func (s *System) Subscribe(pattern string, handler subscription.Handler) (stop func(), err error) {
	return s.subscriptions.Subscribe(pattern, handler)
}

// WatchCalendars checks the connected calendars now and then daily, until ctx is done. Run it on only one node.
func (s *System) WatchCalendars(ctx context.Context) error {
	s.calendars.Watch(ctx)
	return nil
}

// ReadMailboxes reads the mailboxes of the mail accounts until ctx is done. Run it on only one node. It calls receive with each
// mail that answers or returns one from wedsync, and again later if that fails. receive must recognize a mail that it has had
// within the last eight days.
func (s *System) ReadMailboxes(ctx context.Context, receive func(ctx context.Context, integration string, raw []byte) error) error {
	return s.mailboxes.Run(ctx, receive)
}

// TestMailbox sends a mail to an account's own address, and waits for it in the account's mailbox. It returns the errors
// that Test does, and contract.ErrUntestable if the integration has no mailbox.
func (s *System) TestMailbox(ctx context.Context, id string) (mailbox.RoundTrip, error) {
	return s.mailboxes.Test(ctx, id)
}

// HandleSignal acts on a signal from an integration's verified webhook, and returns when the effect is durable. It may
// be repeated. A forged or outdated answer has no effect and is not an error.
func (s *System) HandleSignal(ctx context.Context, integration string, signal *contract.Signal) error {
	return s.replies.Handle(ctx, integration, signal)
}

// KeepWebhook stores an incoming webhook as a dead letter, within its owner's share.
func (s *System) KeepWebhook(ctx context.Context, l *event.DeadLetter) error {
	return s.shares.AddDeadLetter(ctx, l)
}

// DecodeWebhook decodes an integration's verified webhook, and withholds the echoes of what wedsync has written to its system.
func (s *System) DecodeWebhook(ctx context.Context, in *event.Integration, receiver contract.Receiver, r *contract.Inbound) (contract.Reception, error) {
	return s.records.Decode(ctx, in, receiver, r)
}
