package replies

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// handleReply confirms if a signal is a plain yes to the sender's only open question. Otherwise it adds the signal's
// text to the sender's row in each wedding that it may be about.
func (s *Service) handleReply(ctx context.Context, in *event.Integration, signal *contract.Signal) (answered bool, err error) {
	from := s.sender(in, signal.Address)
	quoted, err := from.quoted(ctx, signal)
	if err != nil {
		return false, err
	}
	if contract.ReachOf(in.Category).Address == event.AddressEmail {
		return from.handleMail(ctx, signal, &quoted)
	}
	trusted := signal.Kind == contract.SignalReply && byPerson(signal) && !quoted.doubtful
	memberships := quoted.memberships
	if trusted || len(memberships) == 0 {
		all, complete, err := from.memberships(ctx)
		if err != nil {
			return false, err
		}
		only := onlyQuestion(all, s.Now())
		oneAgency := len(memberships) > 0 || !severalAgencies(from.addressed(all))
		unambiguous := complete && only != nil && oneAgency && quoted.allows(only)
		if trusted && unambiguous && isPlainYes(signal.Text, only.row.Name) && from.hadLastMessage(signal, only) {
			if answered, err := from.confirm(ctx, signal, only, only.w.Version); answered || err != nil {
				return answered, err
			}
		}
		if len(memberships) == 0 {
			memberships = all
		}
	}
	if own, ok := from.inUnknownChannel(); ok && len(memberships) == 0 && own != signal.Address {
		guess := *signal
		guess.Address, guess.Unverified = own, true
		return s.handleReply(ctx, in, &guess)
	}
	return false, from.leaveRemarks(ctx, signal, memberships)
}

// leaveRemarks adds a signal to each membership. Only the agency that wrote to the sender last may read its text.
func (s *sender) leaveRemarks(ctx context.Context, signal *contract.Signal, memberships []membership) error {
	reader := s.lastAgency(memberships)
	memberships = s.addressed(memberships)
	for _, at := range memberships {
		r := s.remark(s.receiver, signal, at.row.Person)
		r.Version = at.version
		r.Unclear = slices.ContainsFunc(memberships, func(other membership) bool { return other.w.ID != at.w.ID })
		if !slices.ContainsFunc(at.row.Methods, s.uses) {
			r.By = oneLine(signal.Address)
		}
		if at.w.Agency != reader {
			r.Withheld = true
			r.Text, r.By = "", ""
		}
		if err := s.Weddings.AddRemark(ctx, at.w.ID, r); err != nil && !errors.Is(err, facts.ErrNotFound) {
			return err
		}
	}
	return nil
}

// remark returns a signal as a remark on a person's row.
func (s *Service) remark(in *event.Integration, signal *contract.Signal, person string) answers.Remark {
	a := s.reply(person, 0, keeper.KindOf(in.Category), signal).Answer
	r := answers.Remark{Person: person, Kind: answers.RemarkReply, Text: signal.Text, Via: a.Via, By: a.By, At: a.At, Unverified: signal.Unverified}
	r.Shorten(answers.MaxRemarkChars) // the command must fit in a message
	if signal.ID != "" {
		r.ID = shorthash.Of(in.ID+" "+signal.ID+" "+person, 12)
	}
	if signal.Automatic {
		r.Kind = answers.RemarkAutomatic
	}
	return r
}

// onlyQuestion returns the membership of the one question that is open, or nil. Somebody who was never sent anything about a
// wedding has not been asked. A removal counts as a question, because "ok" may be the answer to that.
func onlyQuestion(all []membership, now time.Time) *membership {
	open := slices.DeleteFunc(slices.Clone(all), func(at membership) bool {
		sent := at.row.State == tracking.StatePending || at.row.State == tracking.Delivered
		told := len(at.row.Delivered) > 0 || sent || !at.left.IsZero()
		return !told || at.row.Answer != nil || at.w.Snapshot().Over(now)
	})
	if len(open) != 1 {
		return nil
	}
	return &open[0]
}

// hadLastMessage reports whether the person's last message had arrived when a reply was written.
func (s *sender) hadLastMessage(signal *contract.Signal, at *membership) bool {
	written := s.reply(at.row.Person, 0, "", signal).Answer.At
	return !slices.ContainsFunc(at.row.Methods, func(m tracking.Method) bool {
		return m.Kind != tracking.KindSystem && at.w.Recipients.Peek(m.Address).DeliveredAt.After(written)
	})
}

// confirm records a yes to the values of a version, if the person has the current ones; see [messaging.Reminder.Acknowledge].
func (s *sender) confirm(ctx context.Context, signal *contract.Signal, at *membership, version uint64) (bool, error) {
	row := &at.row
	askedAgain := row.State == tracking.Declined && len(row.Missing) == 0 && at.w.Book().Question(row.Person, s.Now()).NewDate
	informed := row.State == tracking.Delivered || row.State == tracking.StateConfirmed || messaging.StaysAway(row)
	if !informed && !askedAgain {
		return false, nil
	}
	reply := s.reply(row.Person, version, keeper.KindOf(s.receiver.Category), signal)
	reply.Delayed = true // so that it gives way to an answer that is recorded meanwhile
	reply.Plain = &keeper.PlainYes{Remark: s.remark(s.receiver, signal, row.Person), From: collect.First(row.Methods, s.uses).Address}
	err := s.Weddings.Command(ctx, at.w.ID, reply)
	if errors.Is(err, facts.ErrChanged) || errors.Is(err, facts.ErrOver) {
		return false, nil
	}
	return err == nil, err
}
