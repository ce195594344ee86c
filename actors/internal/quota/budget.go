package quota

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// Messages through a shared account cost the account's holder money, so each owner has a daily budget for them.

const (
	// budgetPrefix, followed by a hash of the tenant, is the key of an owner's budget counter.
	budgetPrefix = "budget."
	// maxTestsPerHour limits an owner's tests and verification codes through shared accounts in one clock hour.
	maxTestsPerHour = 10
	// chargesKept is the number of recent deliveries that a budget recognizes after a restart or takeover.
	chargesKept = 512

	budgetSetting = "owners.messagesPerDay"
)

// budget is the stored usage of one owner.
type budget struct {
	Messages tally    `json:"messages"`          // per UTC day
	Tests    tally    `json:"tests"`             // per hour
	Charged  []string `json:"charged,omitempty"` // hashes of the latest deliveries, oldest first
}

// tally is a count that starts again in each period.
type tally struct {
	Period int64 `json:"period"` // number of periods since the Unix epoch
	Count  int   `json:"count"`
}

// add counts one more in the period that contains now, and returns the new count. A node whose clock is still in
// the previous period does not reset the count.
func (t *tally) add(now time.Time, length time.Duration) int {
	if period := now.UnixNano() / int64(length); period != t.Period && period != t.Period-1 {
		*t = tally{Period: period}
	}
	t.Count++
	return t.Count
}

// HasBudget reports whether an integration's messages count toward its owner's budget.
func HasBudget(in *event.Integration) bool { return in.Account != "" && in.Tenant() != "" }

func budgetKey(tenant string) string {
	sum := sha256.Sum256([]byte(tenant))
	return budgetPrefix + hex.EncodeToString(sum[:16])
}

func (a *Accounts) budgetError(tenant, remedy string) *event.OwnerLimitError {
	a.Reached.WithLabelValues(budgetSetting).Inc()
	return &event.OwnerLimitError{Tenant: tenant, Setting: budgetSetting, Limit: a.MessagesPerDay, Remedy: remedy}
}

// ChargeDelivery counts a delivery toward its owner's budget, once. It returns an *event.OwnerLimitError if the
// delivery must not be sent. Any other error means that the budget could not be read or written.
func (a *Accounts) ChargeDelivery(ctx context.Context, tenant string, d *event.Delivery) error {
	sum := sha256.Sum256([]byte(event.ResultID(d.ID, d.Replay)))
	charge, spent := base64.RawStdEncoding.EncodeToString(sum[:6]), false
	count := func(exempt bool) error {
		return updateCounter(ctx, a, budgetKey(tenant), func(b *budget) bool {
			if spent = false; slices.Contains(b.Charged, charge) {
				return false
			}
			spent = b.Messages.add(a.Now(), 24*time.Hour) > a.MessagesPerDay && !exempt
			b.Charged = append(b.Charged[max(len(b.Charged)+1-chargesKept, 0):], charge)
			return !spent
		})
	}
	if err := count(isEssential(d.EventType)); err != nil || !spent {
		return err
	}
	if a.hasEssential(ctx, d.Digest) {
		return count(true)
	}
	return a.budgetError(tenant, "replay the delivery after midnight UTC")
}

// ChargeReminder counts a reminder toward the budget of the person who gets it, once for each id. It reports whether
// the person has had no more than limit reminders in the current UTC day, including this one.
func (a *Accounts) ChargeReminder(ctx context.Context, person, id string, limit int) (allowed bool, err error) {
	err = updateCounter(ctx, a, budgetKey("reminders\x00"+person), func(b *budget) bool {
		if allowed = slices.Contains(b.Charged, id); allowed {
			return false
		}
		allowed = b.Messages.add(a.Now(), 24*time.Hour) <= limit
		b.Charged = append(b.Charged[max(len(b.Charged)+1-min(limit, chargesKept), 0):], id)
		return allowed
	})
	return allowed, err
}

// isEssential reports whether events of a type are sent even if the budget is spent.
func isEssential(eventType string) bool {
	return eventType == adapter.TypeWeddingCancelled || eventType == adapter.TypeBookingCancelled || eventType == adapter.TypeWeddingDateChanged
}

// hasEssential reports whether a digest may contain an essential event. An unreadable event counts as essential.
func (a *Accounts) hasEssential(ctx context.Context, digest []uint64) bool {
	return len(digest) > 1 && slices.ContainsFunc(digest, func(seq uint64) bool {
		ev, err := a.Journal.EventAt(ctx, seq)
		return err != nil || isEssential(ev.Type)
	})
}

// ChargeTest counts a test or verification code toward the budget of the integration's owner. It returns an
// *event.OwnerLimitError if the message must not be sent. If dryRun is set, it only checks.
func (a *Accounts) ChargeTest(ctx context.Context, in *event.Integration, dryRun bool) error {
	if !HasBudget(in) {
		return nil
	}
	var messages, tests int
	err := updateCounter(ctx, a, budgetKey(in.Tenant()), func(b *budget) bool {
		now := a.Now()
		messages, tests = b.Messages.add(now, 24*time.Hour), b.Tests.add(now, time.Hour)
		return !dryRun && messages <= a.MessagesPerDay && tests <= maxTestsPerHour
	})
	switch {
	case err != nil:
		return err
	case messages > a.MessagesPerDay:
		return a.budgetError(in.Tenant(), "try again after midnight UTC")
	case tests > maxTestsPerHour:
		return &event.OwnerLimitError{Tenant: in.Tenant(), Setting: "on tests and codes per hour", Limit: maxTestsPerHour, Remedy: "try again in an hour"}
	}
	return nil
}
