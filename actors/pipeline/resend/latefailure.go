package resend

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A vendor may accept a message and later report by webhook that it did not arrive. By then the delivery has been
// removed from the log. It is rebuilt from its events and requeued as a replay that carries the vendor's report.
// The integration's actor first handles that report as if it were the response to a call.

// referenceVerifier is a connection that signs the references that it sends.
type referenceVerifier interface {
	VerifyReference(integration string, ref *contract.Reference) (unmapped, ok bool)
}

// signatureChecker is a referenceVerifier that can insist on a signature with a known key.
type signatureChecker interface {
	Signed(integration string, ref *contract.Reference) (unmapped, ok bool)
}

// referenceProver is a connection whose references name their integration, and must be signed.
type referenceProver interface {
	ProveReference(ref *contract.Reference) (unmapped, addressed, ok bool)
}

// failure is a vendor's report, with what is known about its delivery.
type failure struct {
	receipt   *event.Receipt
	ref       *contract.Reference
	entry     *registry.Entry // the integration that sent the message
	unmapped  bool
	addressed bool // the reference proves that the delivery named ref.Recipient
	listed    bool // the delivery went to the default recipients, and the report must be about one of them
	verdict   contract.Verdict
}

// isAbout reports whether the report names a recipient.
func (f *failure) isAbout(recipient string) bool { return address.Same(recipient, f.ref.Recipient) }

// classify sets the verdict on the report. It may depend on the body of d.
func (f *failure) classify(d *event.Delivery) {
	f.verdict = contract.Verdict{Kind: contract.KindRetry, Reason: d.Failed.Code}
	conn, _ := f.entry.Connection() // a misconfigured integration classifies nothing
	if reporter, ok := conn.(contract.Reporter); ok {
		f.verdict = reporter.ClassifyLater(d, d.Failed)
	}
}

// HandleLateFailure records and requeues a delivery that the vendor reported as failed. If the delivery cannot be identified,
// only the receipt records the failure.
func (s *Service) HandleLateFailure(ctx context.Context, r *event.Receipt, ref *contract.Reference) error {
	receiver, ok := s.Registry.Lookup(r.Integration)
	if !ok || len(ref.Events) == 0 {
		return nil
	}
	conn, err := receiver.Connection()
	if _, acts := conn.(contract.Reporter); err != nil || !acts {
		return nil
	}
	ev, err := s.Journal.EventAt(ctx, ref.Events[len(ref.Events)-1])
	if errors.Is(err, stream.ErrNotFound) {
		s.logLost(r, "its event is no longer in the log")
		return nil
	}
	if err != nil {
		return err
	}
	f := &failure{receipt: r, ref: ref}
	if !s.findSender(f, receiver, conn, ev) {
		s.logLost(r, "its reference was changed or belongs to another integration")
		return nil
	}
	match, d, err := s.rebuildFailed(ctx, f, ev)
	if err != nil {
		return err
	}
	if d == nil {
		s.logLost(r, "no mapping routes its event to its recipient any more")
		return s.recordUnrouted(ctx, f, ev)
	}
	events, err := s.eventsAt(ctx, ref.Events[:len(ref.Events)-1])
	if err != nil {
		return err
	}
	events = append(events, ev)
	if slices.ContainsFunc(events, isNews) {
		d.News = &event.News{Since: d.AcceptedAt}
	}
	f.classify(d)
	if err := s.Weddings.Reporter().NoteVerdict(ctx, d, f.verdict); err != nil {
		return err
	}
	if err := s.recordFailure(ctx, f, d); err != nil {
		return err
	}
	if err := s.requeueFailed(ctx, f, keeper.Routed{Match: match, Delivery: d}, events); err != nil || !origin.IsNotice(d) {
		return err
	}
	return s.requeueIncluded(ctx, f, events, d.Recipient)
}

// isNews reports whether an event stands for a wedding's own message that counts toward the SLO.
func isNews(ev *event.Event) bool {
	relay := ev.OwnIntent().Relay
	return relay != nil && !relay.Repeat
}

// eventsAt returns the events at some positions. It leaves out expired ones.
func (s *Service) eventsAt(ctx context.Context, seqs []uint64) (events []*event.Event, _ error) {
	for _, seq := range seqs {
		switch ev, err := s.Journal.EventAt(ctx, seq); {
		case err == nil:
			events = append(events, ev)
		case !errors.Is(err, stream.ErrNotFound):
			return nil, err
		}
	}
	return events, nil
}

// rebuildFailed returns the failed delivery without its contents, or nil if its recipient is unknown.
func (s *Service) rebuildFailed(ctx context.Context, f *failure, ev *event.Event) (registry.Match, *event.Delivery, error) {
	if !reminders.IsNotice(ev) {
		matches, _ := s.Admission.Admit(f.entry, ev, f.unmapped) // there are none after a refusal
		match, d := s.findDelivery(f, matches, ev)
		return match, d, nil
	}
	match := registry.Match{Entry: f.entry, Vars: origin.UnmappedVars()}
	d := s.failedDelivery(f, match, ev)
	if found, err := s.Reminders.Identify(ctx, d, ev, f.ref.Recipient); !found {
		return match, nil, err
	}
	return match, d, nil
}

func (s *Service) logLost(r *event.Receipt, why string) {
	s.Log.Warn().Str("integration", r.Integration).Str("delivery_id", r.DeliveryID).Str("reason", r.Reason).
		Msg("the vendor reported a failed message that will not be resent: " + why)
}

// findSender finds the integration that sent a message. The reports about all who share an account arrive at one URL.
func (s *Service) findSender(f *failure, receiver *registry.Entry, conn contract.Connection, ev *event.Event) (found bool) {
	if prover, ok := conn.(referenceProver); ok {
		if f.entry, found = s.Registry.Lookup(f.ref.Integration); found {
			f.unmapped, f.addressed, found = prover.ProveReference(f.ref)
			f.listed = !f.addressed
		}
		return found && s.Weddings.AddressBook().Vouches(&receiver.Integration, &f.entry.Integration)
	}
	account := cmp.Or(receiver.Integration.Account, receiver.Integration.ID)
	candidates := append(s.Registry.AccountUsers(account), account)
	sender := receiver.Integration.ID // unless the ID says otherwise; a reference without a signature fits everybody
	for _, m := range s.Registry.Resolve(ev) {
		id := m.Entry.Integration.ID
		if event.AddressedID(event.DeliveryID(ev.Channel, ev.ID, id), m.Recipient) == f.ref.DeliveryID && slices.Contains(candidates, id) {
			sender = id
		}
	}
	verifier, signs := conn.(referenceVerifier)
	for _, id := range slices.Insert(candidates, 0, sender) {
		if found = true; signs {
			f.unmapped, found = verifier.VerifyReference(id, f.ref)
		}
		if found {
			f.entry, found = s.Registry.Lookup(id)
			return found
		}
	}
	return false
}

// findDelivery returns the failed delivery and its match. The delivery is nil if no match fits.
func (s *Service) findDelivery(f *failure, matches []registry.Match, ev *event.Event) (registry.Match, *event.Delivery) {
	find := func(fits func(recipient string) bool) int {
		return slices.IndexFunc(matches, func(m registry.Match) bool { return fits(m.Recipient) })
	}
	id := event.DeliveryID(ev.Channel, ev.ID, f.entry.Integration.ID)
	at := find(func(recipient string) bool { return event.AddressedID(id, recipient) == f.ref.DeliveryID })
	// The ID of a correction, or of a copy for one default recipient, does not derive from a match.
	mayBeCorrection := !f.listed && f.ref.Replay > 0
	if at < 0 && (f.addressed || mayBeCorrection) {
		at = find(f.isAbout)
	}
	defaults := submit.DefaultRecipients(f.entry)
	listed := slices.IndexFunc(defaults, f.isAbout)
	mayBeDefault := func() bool {
		return defaults == nil && f.ref.Replay > 0 && s.Weddings.AddressBook().SendsTo(&f.entry.Integration, f.ref.Recipient)
	}
	if at < 0 && (listed >= 0 || mayBeDefault()) {
		at = find(func(recipient string) bool { return recipient == "" })
	}
	if at < 0 || f.listed && listed < 0 {
		return registry.Match{}, nil
	}
	match := matches[at]
	if f.unmapped {
		match.Vars = origin.UnmappedVars()
	}
	d := s.failedDelivery(f, match, ev)
	if match.Recipient == "" && len(defaults) > 1 && listed >= 0 { // the others have the mail
		if d.Recipient = defaults[listed]; f.listed {
			d.ID = event.AddressedID(d.ID, d.Recipient)
		}
	}
	return match, d
}

func (s *Service) failedDelivery(f *failure, match registry.Match, ev *event.Event) *event.Delivery {
	d := routing.NewDelivery(ev, &f.entry.Integration, match.Vars, s.Now().UTC())
	d.ID, d.Recipient, d.Replay = f.ref.DeliveryID, match.Recipient, f.ref.Replay+1
	if match.Entry != nil { // otherwise it is refused, and only its failure is recorded
		s.Registry.Basis.Set(d, match)
	}
	d.Quiet, d.Critical = match.Quiet(ev.Type), match.Critical(ev.Type)
	d.Urgent = d.Critical || s.Weddings.Imminent(d)
	d.Failed = &event.Failure{Code: f.receipt.Reason, Detail: f.receipt.Detail, Times: f.ref.Failed + 1}
	if len(f.ref.Events) > 1 {
		d.Digest = f.ref.Events
	}
	return d
}

// recordFailure records the report as a result of its own. The delivery then counts as failed until a resend arrives.
func (s *Service) recordFailure(ctx context.Context, f *failure, d *event.Delivery) error {
	r := event.RecordOf(d)
	r.Result = &event.Result{Outcome: event.Dead, Reason: f.verdict.Reason, FinishedAt: s.Now().UTC(), Attempts: 1}
	if d.ID == f.ref.DeliveryID {
		r.LateFailure = d.Failed.Times
	} else { // it is the first result of the delivery to one of a mail's recipients
		r.Replay = f.ref.Replay
	}
	if err := s.Writer.Record(ctx, r); err != nil {
		return err
	}
	s.Writer.Finished(r)
	return nil
}

// recordUnrouted records the failure of a delivery that cannot be rebuilt, if a signature proves that the integration has sent it.
func (s *Service) recordUnrouted(ctx context.Context, f *failure, ev *event.Event) error {
	proven := f.addressed
	conn, _ := f.entry.Connection() // a misconfigured integration proves nothing
	if checker, ok := conn.(signatureChecker); ok && !proven {
		_, proven = checker.Signed(f.entry.Integration.ID, f.ref)
	}
	if !proven || f.listed && !slices.ContainsFunc(submit.DefaultRecipients(f.entry), f.isAbout) {
		return nil
	}
	d := s.failedDelivery(f, registry.Match{}, ev)
	f.classify(d)
	return s.recordFailure(ctx, f, d)
}

// requeueIncluded requeues the routed events whose notes a failed update has included.
func (s *Service) requeueIncluded(ctx context.Context, f *failure, events []*event.Event, recipient string) error {
	for _, ev := range events {
		match, refusal := s.Admission.AdmitTo(f.entry, &event.Delivery{Recipient: recipient}, ev)
		if refusal != nil || reminders.IsNotice(ev) {
			continue
		}
		d := s.failedDelivery(f, match, ev)
		d.ID = event.AddressedID(event.DeliveryID(ev.Channel, ev.ID, d.Integration), d.Recipient)
		d.Digest = nil
		if err := s.requeueFailed(ctx, f, keeper.Routed{Match: match, Delivery: d}, []*event.Event{ev}); err != nil {
			return err
		}
	}
	return nil
}

// requeueFailed requeues a delivery, unless later messages have replaced it. Its own event is the last of events.
func (s *Service) requeueFailed(ctx context.Context, f *failure, r keeper.Routed, events []*event.Event) error {
	d := r.Delivery
	d.Event = events[len(events)-1]
	err := s.reopen(ctx, r, events)
	if err != nil && !errors.Is(err, submit.ErrSuperseded) {
		return err
	}
	if err == nil {
		err = s.Composer.Render(ctx, d)
	}
	f.classify(d)
	if f.verdict.Kind == contract.KindDead { // nothing is sent, so quiet hours need not delay the next method
		d.Critical, d.Quiet = true, nil
	} else {
		d.Replay++ // the resend needs a result of its own
	}
	b, now := s.Writer.NewBatch(d.Event), s.Now().UTC()
	switch {
	case errors.Is(err, stream.ErrUnavailable):
		return err
	case errors.Is(err, submit.ErrSuperseded):
		if err := s.Weddings.Reporter().Release(ctx, d, d.Contents); err != nil {
			return err
		}
		b.End(d, event.Skipped, event.ReasonSuperseded, now)
	case err != nil:
		b.Fail(d, err, now)
	default:
		b.Deliveries = []*event.Delivery{d}
	}
	return s.Writer.Commit(ctx, &b)
}

// reopen makes a failed delivery pending again in its weddings, and gives it its contents. It returns submit.ErrSuperseded if later
// events replace it.
func (s *Service) reopen(ctx context.Context, r keeper.Routed, events []*event.Event) error {
	d := r.Delivery
	if origin.IsNotice(d) {
		notices := collect.Filter(events, reminders.IsNotice)
		for _, ev := range notices {
			if err := s.Reminders.Reopen(ctx, d, ev); err != nil {
				return err
			}
		}
		d.Digest = nil
		if len(notices) > 1 {
			d.Digest = collect.Map(notices, func(ev *event.Event) uint64 { return ev.Seq })
		}
		d.Unencoded = true
		return nil
	}
	if len(d.Digest) > 0 {
		for _, ev := range events {
			s.Weddings.Reporter().LoseDigest(ctx, ev, d)
		}
	}
	d.Unencoded = len(d.Contents) > 0
	return s.register(ctx, d.Event, r, keeper.Resend{Lost: true})
}
