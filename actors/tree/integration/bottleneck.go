package integration

import (
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/analytics/model"
)

// bottleneck is the state that shows whether an integration's deliveries wait for wedsync or for their vendor.
type bottleneck struct {
	wait admission.Wait // see admission.Waits.Update

	oldest, searchedAt time.Time // the last result of oldestDue
	publisher          string    // of that delivery
	silentSince        time.Time // since when no call in flight has finished; zero if there is none
	slow               bool      // the last call alone exceeded the latency objective
	quick              bool      // the last call succeeded within longCall
	hogsSlots          bool      // the last call took longer than longCall, and more are to follow
}

// longCall is the duration from which an integration's further calls count as heavy. Equal turns would otherwise give it far more
// of the slots' time than an integration whose vendor responds quickly.
const longCall = time.Second

// reportWait shows the node what the integration is waiting for.
func (in *integration) reportWait(holds hold.List) {
	b := &in.bottleneck
	if in.calling() == 0 {
		b.silentSince = time.Time{}
	} else if b.silentSince.IsZero() {
		b.silentSince = in.cfg.Now()
	}
	in.cfg.Waits.Update(&b.wait, in.currentWait(holds))
}

func (in *integration) withdrawWait() { in.cfg.Waits.Update(&in.bottleneck.wait, admission.Wait{}) }

// currentWait returns the resource of wedsync's own that the first hold stands for, if any.
func (in *integration) currentWait(holds hold.List) (w admission.Wait) {
	switch holds.First().Reason {
	case event.HoldProxy:
		w = admission.Wait{For: admission.Proxy}
	case event.HoldCallSlots, event.HoldOwnerSlots:
		w = admission.Wait{For: admission.CallSlot, Account: in.mailbox, Vendor: in.entryVendor()}
	case event.HoldAccountRate:
		if a := in.limitedAccount(); a != nil {
			w = admission.Wait{For: admission.AccountRate, Account: a.ID, Vendor: a.Vendor, PerSecond: a.Limits.PerSecond}
		}
	case event.HoldBusy:
		w = admission.Wait{For: admission.SendingWindow}
	}
	if w.For == 0 {
		return w
	}
	w.Oldest = in.oldestDue(in.cfg.Now())
	if w.Oldest.IsZero() || in.vendorFails(holds) || event.LoadRun(in.id) != "" {
		return admission.Wait{}
	}
	w.Publisher = in.bottleneck.publisher
	w.Deliveries = in.inbox.Unread() + uint64(max(in.inbox.Len()-in.calling(), 0))
	return w
}

// oldestDue returns when the latency of the oldest delivery in memory began to count, or the zero time if none counts toward
// the objective. The result may be a second old.
func (in *integration) oldestDue(now time.Time) time.Time {
	b := &in.bottleneck
	if in.inbox.Len() == 0 {
		return time.Time{}
	}
	if now.Sub(b.searchedAt) < time.Second {
		return b.oldest
	}
	b.oldest, b.searchedAt = time.Time{}, now
	for t := range in.inbox.Tasks() {
		if from, counts := in.countsFrom(t.Delivery); counts && (b.oldest.IsZero() || from.Before(b.oldest)) {
			b.oldest, b.publisher = from, t.Delivery.Publisher
		}
	}
	return b.oldest
}

// noteCall records how the vendor has handled a call.
func (in *integration) noteCall(a *exchange.Result, now time.Time) {
	b, took := &in.bottleneck, time.Duration(a.Attempt.Duration)
	b.silentSince = now
	b.slow = took > model.LatencyLimit
	b.quick = took <= longCall && a.Verdict.Kind == contract.KindDelivered
	b.hogsSlots = took > longCall && in.inbox.Len() > 1 && in.mailbox == "" // mail has its own share
	if in.mailbox != "" && a.Verdict.Kind == contract.KindDelivered {
		in.cfg.Waits.MailSent(in.mailbox, now)
	}
}

// vendorFails reports whether the vendor's errors or its rate limit hold up the deliveries.
func (in *integration) vendorFails(holds hold.List) bool {
	return holds.Has(hold.Vendor) || in.failing() && in.lastError != delivery.ReasonBusy
}

// vendorAtFault reports whether deliveries would be late even if wedsync were not behind.
func (in *integration) vendorAtFault(holds hold.List, now time.Time) bool {
	if in.vendorFails(holds) {
		return true
	}
	b := &in.bottleneck
	hangs := !b.silentSince.IsZero() && now.Sub(b.silentSince) > model.LatencyLimit
	return (b.slow || hangs) && !in.cfg.Waits.LacksConnections(in.mailbox, now) // a mail's call includes its wait for a connection
}

// delayedByWedsync reports whether wedsync's own limits or this node's network explain the late deliveries.
func (in *integration) delayedByWedsync(holds hold.List, now time.Time) bool {
	if unanswered := in.blockage.Cause != nil || in.calling() > 0; unanswered && in.cfg.Egress.Suspect() {
		return true
	}
	if holds.Applies(event.HoldProxy) && !holds.Has(hold.Halts) {
		return true
	}
	return in.entry != nil && in.cfg.Delayed(&in.entry.Integration) && !in.vendorAtFault(holds, now)
}
