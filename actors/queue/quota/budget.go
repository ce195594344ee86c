package quota

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Messages through a shared account cost the account's holder money, so each owner has a daily budget for them.

const (
	// budgetPrefix, followed by a hash of the tenant, is the key of an owner's budget counter.
	budgetPrefix = "budget."
	// maxTestsPerHour limits the tests and verification codes through shared accounts, per clock hour; if exceeded: owner_limited.
	maxTestsPerHour = 10
	// maxResendsPerHour limits the requests to send a delivery, 100 weddings or 300 events again, per clock hour; if exceeded: owner_limited.
	maxResendsPerHour = 300
	// chargesKept is the number of recent deliveries that a budget recognizes after a restart or takeover.
	chargesKept = 512
	// authorsKept is the number of authors that a budget counts separately.
	authorsKept = 32

	budgetSetting = "owners.messagesPerDay"
)

// budget is the stored usage of one owner, or of one account.
type budget struct {
	Messages tally    `json:"messages"`          // per UTC day
	Tests    tally    `json:"tests"`             // per hour
	Resends  tally    `json:"resends,omitzero"`  // per hour
	Charged  []string `json:"charged,omitempty"` // hashes of the latest deliveries, oldest first

	Authors map[string]int `json:"authors,omitempty"` // today's messages by author; the rest are the product's
	Others  int            `json:"others,omitempty"`  // today's messages that were about no change of a wedding, such as forms
	Refused int            `json:"refused,omitempty"` // today, by an account's ceiling

	Agencies map[string]int `json:"agencies,omitempty"` // today's messages through an account, by the hash of the agency
}

// today starts a new day if necessary, and returns its number of messages.
func (b *budget) today(now time.Time) int {
	if b.Messages.advance(now, 24*time.Hour) {
		b.Authors, b.Agencies, b.Others, b.Refused = nil, nil, 0, 0
	}
	return b.Messages.Count
}

func (b *budget) charged(c charge) bool { return slices.Contains(b.Charged, c.id) }

// add counts a delivery.
func (b *budget) add(c charge) {
	b.Messages.Count++
	b.Charged = append(b.Charged[max(len(b.Charged)+1-chargesKept, 0):], c.id)
	countFor(&b.Authors, c.author, authorsKept)
	if c.other {
		b.Others++
	}
}

// countFor counts a message for a name, unless that is empty. If there are too many names, a new one takes over the lowest
// count, so that changing identities gains nothing.
func countFor(counts *map[string]int, name string, kept int) {
	if name == "" {
		return
	}
	all := *counts
	if all[name] == 0 && len(all) >= kept {
		least := slices.MinFunc(slices.Collect(maps.Keys(all)), func(x, y string) int { return all[x] - all[y] })
		all[name] = all[least]
		delete(all, least)
	}
	collect.Put(counts, name, all[name]+1)
}

// exceeds reports whether a charge's author has gone beyond both the limit and what other authors cannot take away. That is the
// whole limit for the product, and an equal share for anybody else. Only changes count against a change.
func (b *budget) exceeds(limit int, c charge) bool {
	if !c.other {
		limit += b.Others
	}
	if c.author != "" {
		return b.Messages.Count > limit && b.Authors[c.author] > max(limit/(len(b.Authors)+1), 1)
	}
	own := b.Messages.Count
	for _, n := range b.Authors {
		own -= n
	}
	return own > limit
}

// charge is a delivery as a budget counts it.
type charge struct {
	id, author string
	other      bool // see budget.Others
}

// chargeOf returns a delivery's charge. says is as in [Accounts.ChargeDelivery].
func chargeOf(d *event.Delivery, says ...string) charge {
	change := facts.IsUpdate(d.EventType) || slices.ContainsFunc(says, facts.IsUpdate) || origin.IsNotice(d)
	return charge{id: shortHash(event.ResultID(d.ID, d.Replay)), author: d.Author, other: !change}
}

// tally is a count that starts again in each period.
type tally struct {
	Period int64 `json:"period"` // number of periods since the Unix epoch
	Count  int   `json:"count"`
}

// advance moves to the period that contains now, and reports whether that has reset the count. A node whose clock is
// still in the previous period does not reset it.
func (t *tally) advance(now time.Time, length time.Duration) bool {
	period := now.UnixNano() / int64(length)
	if period == t.Period || period == t.Period-1 {
		return false
	}
	*t = tally{Period: period}
	return true
}

// add counts one more in the period that contains now, and returns the new count.
func (t *tally) add(now time.Time, length time.Duration) int {
	t.advance(now, length)
	t.Count++
	return t.Count
}

// HasBudget reports whether an integration's messages count toward its owner's budget.
func HasBudget(in *event.Integration) bool { return in.Account != "" && in.Tenant() != "" }

func budgetKey(tenant string) string { return budgetPrefix + shorthash.Of(tenant, 16) }

// limitOf returns a tenant's budget.
func (a *Accounts) limitOf(tenant string) int {
	return cmp.Or(a.Registry.Settings.Of(a.Registry.Agencies.OfTenant(tenant)).MessagesPerDay, a.MessagesPerDay)
}

func (a *Accounts) budgetError(tenant, remedy string) *event.OwnerLimitError {
	a.Reached.WithLabelValues(budgetSetting).Inc()
	return &event.OwnerLimitError{Tenant: tenant, Setting: budgetSetting, Limit: a.limitOf(tenant), Remedy: remedy}
}

// ChargeDelivery counts a delivery toward its owner's budget, once. It returns an *event.OwnerLimitError if the
// delivery must not be sent. Any other error means that the budget could not be read or written. says has the
// types of the events that would say the same as its message.
func (a *Accounts) ChargeDelivery(ctx context.Context, tenant string, d *event.Delivery, says ...string) error {
	charge, spent := chargeOf(d, says...), false
	addToBatch := func() bool { return a.unsaved.add(tenant, charge, a.limitOf(tenant), a.Now()) }
	if addToBatch() {
		return nil
	}
	count := func(exempt bool) error {
		return a.updateBudget(ctx, tenant, func(b *budget) bool {
			spent = false
			if b.charged(charge) || addToBatch() { // the day's first batch begins once the budget has been read
				return false
			}
			b.add(charge)
			spent = b.exceeds(a.limitOf(tenant), charge) && !exempt
			return !spent
		})
	}
	essential := isEssential(d.EventType) || slices.ContainsFunc(says, isEssential)
	if err := count(essential || alertsPlanner(d)); err != nil || !spent {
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
	return eventType == event.TypeWeddingCancelled || eventType == event.TypeBookingCancelled || eventType == event.TypeWeddingDateChanged
}

// alertsPlanner reports whether a delivery is a notice for a planner, such as a decline. It is sent even if the budget is spent.
func alertsPlanner(d *event.Delivery) bool {
	return strings.HasPrefix(d.Channel, event.PlannerChannel) && d.EventType != event.WeddingPreflight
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
	err := a.updateBudget(ctx, in.Tenant(), func(b *budget) bool {
		now := a.Now()
		messages, tests = b.Messages.add(now, 24*time.Hour), b.Tests.add(now, time.Hour)
		return !dryRun && messages <= a.limitOf(in.Tenant()) && tests <= maxTestsPerHour
	})
	switch {
	case err != nil:
		return err
	case messages > a.limitOf(in.Tenant()):
		return a.budgetError(in.Tenant(), "try again after midnight UTC")
	case tests > maxTestsPerHour:
		return &event.OwnerLimitError{Tenant: in.Tenant(), Setting: "on tests and codes per hour", Limit: maxTestsPerHour, Remedy: "try again in an hour"}
	}
	return nil
}

// ChargeResend counts a request to send a system something again. It returns an *event.OwnerLimitError if the
// system's owner has had too many.
func (a *Accounts) ChargeResend(ctx context.Context, tenant string) error {
	if tenant == "" {
		return nil
	}
	var allowed bool
	err := a.updateBudget(ctx, tenant, func(b *budget) bool {
		allowed = b.Resends.add(a.Now(), time.Hour) <= maxResendsPerHour
		return allowed
	})
	if err != nil || allowed {
		return err
	}
	return &event.OwnerLimitError{Tenant: tenant, Setting: "on requests to resend per hour", Limit: maxResendsPerHour, Remedy: "try again in an hour"}
}

// AuthorOf returns the [event.Delivery.Author] of an event's deliveries. It is empty for wedsync's own events, for the
// product's, and for the webhooks of an integration without an owner.
func AuthorOf(reg *registry.Registry, ev *event.Event) string {
	source, owner := ev.Source, ev.Author
	if ev.Origin != nil {
		source, owner = ev.Origin.Source, ev.Origin.Author
	}
	kind, integration, _ := strings.Cut(source, ":")
	if strings.HasPrefix(source, event.WebhookSource) || strings.HasPrefix(source, event.IntegrationSource) {
		if entry, ok := reg.Lookup(integration); ok && len(entry.Integration.Owner) > 0 {
			owner = entry.Integration.Owner
		}
	}
	switch {
	case len(owner) > 0:
		return event.SenderOf(owner)
	case kind == "client":
		return shortHash(source)
	}
	return ev.Sender
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawStdEncoding.EncodeToString(sum[:6])
}
