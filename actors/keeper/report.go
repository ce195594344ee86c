package keeper

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/progress"
)

// Report notes a step of a delivery at its recipients.
type Report struct {
	Report messaging.Report
}

func (c *Report) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return k.report(ctx, &c.Report)
}

func (k *Keeper) report(ctx context.Context, m *messaging.Report) (Result, error) {
	if k.aboutDuplicatesJob(m) {
		return Result{Superseded: k.reopensJob(m)}, nil
	}
	if c := m.Content; len(c.Facts) > 0 {
		own, newest := *m, slices.MaxFunc(c.Facts, func(a, b event.Fact) int { return cmp.Compare(a.Stamp.Seq, b.Stamp.Seq) })
		own.To = slices.DeleteFunc(slices.Clone(m.To), func(to tracking.Address) bool {
			return k.erased(newest.Stamp, c.Wedding, to.To) && !k.awaitsUpdate(to, c)
		})
		m = &own
	}
	if len(m.Content.Facts) == 0 {
		if m.Turn != nil { // the wedding keeps nothing about such a message
			return Result{Message: k.Reporter().addressMessage(k.w, k.w.Messenger().Content(m.To, m.Content, *m.Turn, k.Now()), m.To, m.Turn.Owner)}, nil
		}
		own := *m
		own.To = collect.Filter(m.To, func(to tracking.Address) bool { return k.w.Recipients.Peek(to).Awaits(m.Content) })
		m = &own
	}
	ended := m.Step == messaging.StepDelivered || m.Step == messaging.StepFailed
	oneDestination := len(m.To) == 1 && m.To[0].To == ""
	if ended && oneDestination && k.w.Recipients.Peek(m.To[0]).Personal {
		if method, ok := k.Directory().Describe(m.To[0]); ok {
			k.w.Recipients.Reached(method)
		}
	}
	notified := k.w.Notified
	effect := k.w.Report(m, k.Now())
	if m.Written != nil && k.w.Ways == "" && k.w.Private == nil { // it must note its ways, so that a new URL wakes it
		k.wakeBy(k.Now().UTC())
	}
	if m.Written != nil && m.Written.Found != nil {
		k.alert()
		effect.Store = effect.Store || k.w.Notified != notified // a repeated report could not publish a webhook again
	}
	k.dirty = true
	k.mustSave = k.mustSave || effect.Store
	failed := m.Outcome == event.Dead || m.Refusal != nil && m.Refusal.Permanent
	finished := effect.Superseded || ended || failed
	for _, to := range m.To {
		if r := k.w.Recipients.Peek(to); m.Outcome == event.Skipped && !k.w.Admits(r.Owner) { // a participant who comes back needs the same update
			r.Updated = ""
		}
		switch r := k.w.Recipients.Peek(to); {
		case r.Personal && k.Reminds(k.w.Agency) && failed:
			k.w.Reminder().Undelivered(k.w.Tracker().PersonKey(r), to)
			k.reschedule()
		case k.isDue(): // the visit compares every recipient
		case finished && !tracking.ExpectsDelivery(r) && (len(r.Record.Webhooks) > 0 || k.w.Messenger().Lags(r)):
			k.wakeBy(time.Unix(1, 0).UTC())
		}
	}
	result := Result{Superseded: effect.Superseded, Corrections: effect.Corrections, Deferred: m.Defer && !effect.Store && k.epoch != 0}
	if result.Deferred {
		result.save = k.awaitedSave()
	}
	if effect.Letter != nil {
		result.Message = k.Reporter().addressMessage(k.w, effect.Letter, m.To, m.Turn.Owner)
	}
	if effect.Superseded || m.Step == messaging.StepFailed { // if they change nothing, no write reveals an outdated wedding
		return result, k.verify(ctx)
	}
	return result, nil
}

// Checkpoint stores a Report that was sent with Defer, and repeats it where it was lost. It may wait for other commands,
// to share their write.
type Checkpoint struct {
	Report messaging.Report
}

func (c *Checkpoint) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	lost := c.Report
	lost.To = k.w.Recipients.Unreported(c.Report.To, c.Report.Content)
	if len(lost.To) > 0 {
		return k.report(ctx, &lost)
	}
	if k.dirty && k.mayVisitNow() {
		k.change.postponed = time.Time{}
		new(Wake).takeSteps(k)
	}
	k.mustSave = k.mustSave || k.dirty
	return Result{}, nil
}

// Reporter reports the steps of a delivery to its weddings, and asks them what a message must say.
type Reporter struct{ s *Service }

// Reporter returns the Service's methods for deliveries.
func (s *Service) Reporter() Reporter { return Reporter{s} }

// Begin reports that an attempt is about to start. It returns true instead if the delivery is superseded, and must be
// skipped. As with the other reports, it fails only if it cannot store a correction or change the backlog, and must then
// be repeated.
func (rp Reporter) Begin(ctx context.Context, d *event.Delivery) (superseded bool, err error) {
	result, err := rp.report(ctx, d, messaging.Report{Step: messaging.StepBegin, To: rp.s.Addresses(d)}, nil, false)
	return result.Superseded, err
}

// Decline reports that a delivery has not used its grant.
func (rp Reporter) Decline(ctx context.Context, d *event.Delivery) error {
	_, err := rp.report(ctx, d, messaging.Report{Step: messaging.StepDeclined, To: rp.s.Addresses(d)}, nil, false)
	return err
}

// Refused reports that the vendor has not accepted an attempt: it has responded with an error, or was not called after all.
func (rp Reporter) Refused(ctx context.Context, d *event.Delivery) error {
	_, err := rp.report(ctx, d, messaging.Report{Step: messaging.StepRefused, To: rp.s.Addresses(d)}, nil, false)
	return err
}

// Retrying reports that the vendor has refused an attempt, and that the planner must see this while the delivery is retried.
func (rp Reporter) Retrying(ctx context.Context, d *event.Delivery, v contract.Verdict) error {
	refusal := &tracking.Refusal{Reason: v.Reason, Permanent: v.Kind != contract.KindRetry}
	_, err := rp.report(ctx, d, messaging.Report{Step: messaging.StepRefused, To: rp.s.Addresses(d), Refusal: refusal}, nil, false)
	return err
}

// Delivered reports that the vendor has accepted a delivery for all but the recipients in left. It returns nil if the
// wedding has stored that, as it always has if any are left.
func (rp Reporter) Delivered(ctx context.Context, d *event.Delivery, left []string, told Told) (*Unsaved, error) {
	reached := slices.DeleteFunc(rp.s.Addresses(d), func(a tracking.Address) bool { return slices.Contains(left, a.To) })
	m := messaging.Report{Step: messaging.StepDelivered, To: reached, Defer: mayDefer(d) && len(left) == 0, Written: told.Written}
	result, err := rp.report(ctx, d, m, told.Said, false)
	if err == nil && len(told.Covered) > 0 {
		err = rp.Release(ctx, d, told.Covered)
	}
	if err != nil || !result.Deferred {
		return nil, err
	}
	m.Defer = false
	checkpoint := func(ctx context.Context) error {
		_, err := rp.report(ctx, d, m, told.Said, true)
		return err
	}
	return &Unsaved{Checkpoint: result.save.share(checkpoint), save: result.save}, nil
}

// mayDefer reports whether a checkpoint would notice that the report of a delivery's success was lost. It goes by the pending entry,
// which a replay shares with any repeat of the original, and which that repeat's failure removes.
func mayDefer(d *event.Delivery) bool {
	if len(d.Contents) != 1 {
		return false
	}
	return d.Replay == 0 || d.Contents[0].Correction != ""
}

// Failed reports that a delivery was dead-lettered or skipped.
func (rp Reporter) Failed(ctx context.Context, d *event.Delivery, outcome event.Outcome, reason string) error {
	_, err := rp.report(ctx, d, messaging.Report{Step: messaging.StepFailed, To: rp.s.Addresses(d), Outcome: outcome, Reason: reason}, nil, false)
	return err
}

// report sends a report to each of a delivery's weddings, and returns the result of the last that is available.
func (rp Reporter) report(ctx context.Context, d *event.Delivery, m messaging.Report, said map[string]*tracking.SentValues, checkpoint bool) (last Result, err error) {
	for _, c := range d.Contents {
		m.Content, m.Said = c, said[c.Wedding]
		result, err := rp.s.try(ctx, c.Wedding, reportCommand(m, checkpoint))
		if err != nil {
			if ctx.Err() == nil && (m.Step == messaging.StepDelivered || m.Step == messaging.StepFailed) {
				if err := rp.s.missed(ctx, progress.Missed, c.Events...); err != nil {
					return Result{}, err
				}
			}
			continue // the delivery goes on
		}
		last = result
		if err := rp.s.Correct(ctx, event.ResultID(d.ID, d.Replay), d.Channel, result.Corrections); err != nil {
			return Result{}, err
		}
	}
	return last, ctx.Err()
}

func reportCommand(m messaging.Report, checkpoint bool) Command {
	if checkpoint {
		return &Checkpoint{Report: m}
	}
	return &Report{Report: m}
}

// Addresses returns the recipients of a delivery.
func (s *Service) Addresses(d *event.Delivery) []tracking.Address {
	one := []tracking.Address{{Integration: d.Integration, To: d.Recipient}}
	entry, ok := s.Registry.Lookup(d.Integration)
	if !ok || d.Recipient != "" {
		return one
	}
	conn, err := entry.Connection()
	if err != nil {
		return one
	}
	if several, ok := conn.(contract.Multicaster); ok {
		now := collect.Filter(several.Recipients(), func(to string) bool { return !slices.Contains(d.Later, to) })
		return collect.Map(now, func(to string) tracking.Address { return tracking.Address{Integration: d.Integration, To: to} })
	}
	if isInternal(d.Vendor) { // each target channel is a recipient
		defer routing.Recovered(&err)
		call, err := conn.Call(new(*d), s.Now()) // with the copy, d need not be on the heap
		if err != nil || call.Event == nil {
			return nil
		}
		one[0].To = call.Event.Channel
	}
	return one
}

// isInternal reports whether a vendor publishes its deliveries on another channel.
func isInternal(vendor string) bool {
	a, err := adapter.Lookup(vendor)
	return err == nil && a.Describe().Internal
}
