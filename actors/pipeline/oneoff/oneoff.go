// Package oneoff makes single calls to vendors that bypass the log and the actors: tests, codes, invitations and alerts.
package oneoff

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
)

// maxTestWait limits the time that a test or a code waits for an account's rate limit, and then for a call slot; if exceeded: the attempt fails.
const maxTestWait = 3 * time.Second

// Reasons why a test was not sent.
const (
	reasonAccountStopped = "account_stopped"
	reasonAccountRate    = "account_rate_limit"
	reasonNoSlot         = "no_call_slot"
)

// Sender makes single calls. Its methods may be called concurrently.
type Sender struct {
	*deps.Common
	Accounts *quota.Accounts
	Timeout  time.Duration // timeout of a call, unless the integration sets one
	// Exchange makes one call and classifies the response.
	Exchange func(context.Context, contract.Connection, *event.Delivery, time.Duration) (event.Attempt, contract.Verdict, bool)
	// AwaitSlot takes a call slot under a unique ID, or returns false when ctx is done. ReleaseSlot frees the slot.
	AwaitSlot   func(ctx context.Context, tenant, id string) (bool, error)
	ReleaseSlot func(id string)
}

// Test sends one of the adapter's sample events, as Tell does. An empty eventType selects the first sample.
func (s *Sender) Test(ctx context.Context, id, eventType string) (event.Attempt, error) {
	entry, ok := s.Registry.Lookup(id)
	if !ok {
		return event.Attempt{}, fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	in := &entry.Integration
	a, err := adapter.Lookup(in.Vendor)
	if err != nil {
		return event.Attempt{}, err
	}
	ev, err := sampleOf(a.Describe(), eventType)
	if err != nil {
		return event.Attempt{}, err
	}
	addressToOwner(&ev, in.Owner)
	return s.Tell(ctx, entry, ev)
}

// Tell sends an event within the limits of the call slots and of a shared account, and returns the attempt. Every
// event except a verification code, an invitation or a list of links is marked as a test.
func (s *Sender) Tell(ctx context.Context, entry *registry.Entry, ev event.Event) (event.Attempt, error) {
	return s.TellTo(ctx, entry, ev, "")
}

// TellTo is like Tell, for a recipient other than those in the integration's settings.
func (s *Sender) TellTo(ctx context.Context, entry *registry.Entry, ev event.Event, recipient string) (event.Attempt, error) {
	in, now := &entry.Integration, s.Now().UTC()
	ev.V, ev.ID, ev.OccurredAt, ev.AcceptedAt = event.Version, "test-"+uuid.New().String(), now, now
	ev.Test = !slices.Contains([]string{event.TypeAddressCode, event.TypeTeamInvitation, event.TypeWeddingLinks}, ev.Type)
	if ev.Test {
		ctx = delivery.WithNewLogin(ctx)
	}
	if ev.Type == event.TypeAddressCode {
		ctx = priority.NewContext(ctx, priority.Urgent)
	}
	d := routing.NewDelivery(&ev, in, in.Owner, now)
	d.Recipient = recipient
	conn, err := entry.Callable()
	if err != nil {
		return event.Attempt{}, err
	}
	if d.Body, err = routing.Encode(registry.Match{Entry: entry}, &ev); err != nil {
		return event.Attempt{}, fmt.Errorf("%w: %s: %w", contract.ErrUntestable, routing.Reason(err), err)
	}
	refusal, err := s.admitTest(ctx, in, d)
	if err != nil {
		return event.Attempt{}, err
	}
	if refusal != nil {
		return event.Attempt{Number: 1, StartedAt: now, Verdict: refusal.Kind.String(), Reason: refusal.Reason, Detail: refusal.Detail}, nil
	}
	defer s.ReleaseSlot(d.ID)
	timeout := cmp.Or(time.Duration(in.Limits.Timeout), s.Timeout)
	attempt, _ := s.call(ctx, conn, d, timeout)
	attempt.Number = 1
	return attempt, nil
}

// admitTest applies the limits on a test. If it returns neither a refusal nor an error, the caller holds a call slot
// under the delivery's ID. A test that is not admitted is not charged.
func (s *Sender) admitTest(ctx context.Context, in *event.Integration, d *event.Delivery) (refusal *contract.Verdict, err error) {
	account := quota.AccountOf(s.Registry, in)
	if account != nil && in.Disabled {
		return &contract.Verdict{Kind: contract.KindPause, Reason: event.ReasonDisabled, Detail: "a disabled integration cannot use a shared account; enable it first"}, nil
	}
	if stopped := quota.AccountStopped(account); stopped != nil {
		return &contract.Verdict{Kind: contract.KindPause, Reason: reasonAccountStopped, Detail: stopped.Error()}, nil //nolint:nilerr // reported as a refusal
	}
	limited := !isSignInCode(in, d)
	if limited && account != nil && account.Limits.PerSecond > 0 {
		if err := s.Accounts.ChargeTest(ctx, in, true); err != nil { // an owner without budget must not use up the account's rate
			return nil, err
		}
		wait, err := s.Accounts.ReserveCall(ctx, account, maxTestWait)
		if err != nil {
			return nil, err
		}
		if wait > maxTestWait {
			detail := fmt.Sprintf("the shared account %s has reached its rate limit; try again in %v", account.ID, wait.Round(time.Second))
			return &contract.Verdict{Kind: contract.KindRetry, Reason: reasonAccountRate, Detail: detail}, nil
		}
		if !backoff.Sleep(ctx, wait) {
			return nil, ctx.Err()
		}
	}
	waiting, cancel := context.WithTimeout(ctx, maxTestWait)
	defer cancel()
	if ok, err := s.AwaitSlot(waiting, in.Tenant(), d.ID); !ok {
		return &contract.Verdict{Kind: contract.KindRetry, Reason: reasonNoSlot, Detail: "the node has no free call slot; try again"}, err
	}
	if err = s.Accounts.ChargeTest(ctx, in, false); err == nil && limited {
		err = s.Accounts.ChargeCeiling(ctx, in, &event.Delivery{ID: d.ID})
	}
	if err != nil {
		s.ReleaseSlot(d.ID)
	}
	if reached, ok := errors.AsType[*quota.CeilingError](err); ok {
		return &contract.Verdict{Kind: contract.KindRetry, Reason: event.ReasonCeiling, Detail: reached.Error()}, nil
	}
	return nil, err
}

// isSignInCode reports whether a message is a code that no owner has asked for. Such codes have limits of their own. They are
// outside the account's rate and ceiling, so that other messages cannot lock people out, and codes cannot displace messages.
func isSignInCode(in *event.Integration, d *event.Delivery) bool {
	return d.EventType == event.TypeAddressCode && in.Tenant() == ""
}

// addressToOwner replaces the owner IDs in a sample with the integration's own, so that the vendor never sees another owner.
func addressToOwner(ev *event.Event, owner map[string]string) {
	if id := owner["supplierId"]; id != "" {
		ev.Channel = "supplier:dashboard:" + id
	}
	var payload map[string]any
	if len(owner) == 0 || json.Unmarshal(ev.Payload, &payload) != nil {
		return
	}
	for name, id := range owner {
		if _, names := payload[name]; names {
			payload[name] = id
		}
	}
	ev.Payload, _ = json.Marshal(payload) // cannot fail: the value was decoded from JSON
}

func sampleOf(vendor contract.Description, eventType string) (event.Event, error) {
	if vendor.Internal {
		return event.Event{}, fmt.Errorf("%w: %s publishes to a wedsync channel, where users would see the sample; use a preview instead", contract.ErrUntestable, vendor.Vendor)
	}
	if at := slices.IndexFunc(vendor.Samples, func(ev event.Event) bool { return eventType == "" || ev.Type == eventType }); at >= 0 {
		return vendor.Samples[at], nil
	}
	types := collect.Map(vendor.Samples, func(ev event.Event) string { return ev.Type })
	return event.Event{}, fmt.Errorf("%w: %s has no sample of type %.80q; available types: %v", contract.ErrUntestable, vendor.Vendor, eventType, types)
}

// TellNow sends an event to its mapped integrations, regardless of any limits. It skips the delivery IDs in told, and
// adds those that succeed.
func (s *Sender) TellNow(ctx context.Context, ev event.Event, told map[string]bool) error {
	now := s.Now().UTC()
	ev.V, ev.AcceptedAt = event.Version, now
	var mu sync.Mutex
	all, ctx := job.WithContext(priority.NewContext(ctx, priority.Urgent))
	defer all.Stop() // after a panic, no goroutine may keep writing to told
	var failed []error
	for _, match := range s.Registry.Resolve(&ev) {
		d, skipped, err := s.Router.Route(match, &ev, now)
		mu.Lock()
		done := told[d.ID]
		mu.Unlock()
		in := &match.Entry.Integration
		paused := in.Paused != nil || quota.AccountStopped(quota.AccountOf(s.Registry, in)) != nil
		notToSend := done || skipped != "" || paused
		if notToSend || !deps.QuietUntil(match.Quiet(ev.Type), now).IsZero() {
			continue
		}
		all.Go(func() error {
			if err == nil {
				err = s.sendNow(ctx, match, d)
			}
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed = append(failed, fmt.Errorf("%s: %w", d.Integration, err))
				return nil
			}
			told[d.ID] = true
			return nil
		})
	}
	_ = all.Wait() // the errors are in failed
	return errors.Join(failed...)
}

// sendNow sends one delivery.
func (s *Sender) sendNow(ctx context.Context, match registry.Match, d *event.Delivery) error {
	conn, err := match.Entry.Callable()
	if err != nil {
		return err
	}
	timeout := cmp.Or(time.Duration(match.Entry.Integration.Limits.Timeout), s.Timeout)
	attempt, verdict := s.call(ctx, conn, d, timeout)
	if verdict.Kind != contract.KindDelivered {
		return fmt.Errorf("%s: %s", attempt.Reason, attempt.Detail)
	}
	return nil
}

// maxReplacements is enough for WhatsApp, where a template replaces a text, and the general template replaces that.
const maxReplacements = 2

// call sends a delivery, and then any replacement that the adapter returns. It returns the last attempt.
func (s *Sender) call(ctx context.Context, conn contract.Connection, d *event.Delivery, timeout time.Duration) (event.Attempt, contract.Verdict) {
	attempt, verdict, _ := s.Exchange(ctx, conn, d, timeout)
	for i := 0; i < maxReplacements && verdict.Kind == contract.KindInstead; i++ {
		refusal := verdict
		d.Body = refusal.Instead
		attempt, verdict, _ = s.Exchange(ctx, conn, d, timeout)
		if verdict.Kind == contract.KindDelivered {
			attempt.Detail = "sent in another form after " + refusal.Reason + ": " + refusal.Detail
		}
	}
	return attempt, verdict
}
