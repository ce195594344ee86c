package reminders

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// recordQuestions records the questions among a wedding's notices. One change asks many people, so they share a write.
func (d *Dispatcher) recordQuestions(ctx context.Context, w *wedding.Wedding) error {
	questions := collect.Filter(w.Notices, func(n messaging.Notice) bool { return n.Kind == messaging.NoticeAsked })
	for batch := range slices.Chunk(questions, submit.RecordBatch) {
		if err := d.record(ctx, w, batch...); err != nil {
			return err
		}
	}
	return nil
}

// record writes notices that have been sent to the record log. It may be repeated, and fails only if it must be.
func (d *Dispatcher) record(ctx context.Context, w *wedding.Wedding, notices ...messaging.Notice) error {
	dir := d.Weddings.Directory()
	records := collect.Map(notices, func(n messaging.Notice) *event.Record { return confirmationOf(w, n, dir).Record(d.Node) })
	_, err := d.Journal.RecordDeliveries(ctx, records)
	return d.unlessPermanent(ctx, w, err, "a question or an answer")
}

// unlessPermanent returns the error of a record that is worth another attempt, and logs any other.
func (d *Dispatcher) unlessPermanent(ctx context.Context, w *wedding.Wedding, err error, what string) error {
	if err == nil || ctx.Err() != nil || errors.Is(err, stream.ErrUnavailable) {
		return err
	}
	d.Log.Warn().Err(err).Str("wedding", facts.PublicID(w.ID)).Msg("cannot record " + what + "; the statistics leave it out")
	return nil
}

// recordUnsent records news for which no delivery could be created, so that analytics can list its wedding. It fails like record.
func (d *Dispatcher) recordUnsent(ctx context.Context, w *wedding.Wedding, n messaging.Notice, reason string) error {
	err := d.Writer.Record(ctx, &event.DeliveryRecord{
		ID: deliveryID(w, n), EventID: noticeID(w, n), EventType: event.WeddingUpdate, Channel: keeper.ChannelOf(event.RemindersChannel, w.ID),
		Integration: n.To.Integration, WeddingID: facts.PublicID(w.ID), Agency: w.Agency, Publisher: event.SystemSource,
		AcceptedAt: n.At, RoutedAt: n.At, News: cmp.Or(n.News, &event.News{Since: n.At}),
		Result: &event.Result{Outcome: event.Skipped, Reason: reason, FinishedAt: n.At},
	})
	return d.unlessPermanent(ctx, w, err, "news that could not be sent")
}

func confirmationOf(w *wedding.Wedding, n messaging.Notice, dir wedding.Directory) event.Confirmation {
	c := event.Confirmation{
		ID: noticeID(w, n), At: n.At, Kind: n.Kind, WeddingID: facts.PublicID(w.ID), Version: n.Version,
		StartsAt: w.Facts.Start().UTC(), State: string(n.State),
	}
	if roles := w.Participants.ParticipantsOf(n.Person); len(roles) > 0 {
		c.Participant, c.Role = roles[0].ID, roles[0].Role
	} else {
		c.Pseudonym = w.Signer().Pseudonym(n.Person)
	}
	if n.Answer == nil {
		method, _ := dir.Describe(n.To) // a request to call has no address, and an integration may have been deleted
		c.Method = method.Kind
		return c
	}
	c.Method = n.Answer.Via
	switch {
	case w.Snapshot().Brief(n.Person).Need == brief.NeedWithdrawn: // the views know only two kinds of answers
		c.Kind, c.State = string(tracking.Declined), string(tracking.BookingCancelled)
	case n.Answer.Declined:
		c.Kind = string(tracking.Declined)
	default:
		c.Kind = string(tracking.StateConfirmed)
	}
	return c
}
