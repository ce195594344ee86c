package replies

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A mail in a mailbox that neither answers nor quotes one from wedsync may be about anything. Only its envelope is stored: its
// sender, its time and its subject. It never confirms.

// Issued reports whether a token is that of a confirmation link which works, or did until its participant was removed.
func (s *Service) Issued(ctx context.Context, token string) (bool, error) {
	w, _, _, err := s.Weddings.Open(ctx, token)
	if !errors.Is(err, facts.ErrNotFound) {
		return err == nil, err
	}
	if w == nil {
		return false, nil
	}
	_, removed := w.Former(token)
	return removed, nil
}

// FromParticipant reports whether a mail in an account's mailbox is from a participant of an upcoming wedding.
func (s *Service) FromParticipant(ctx context.Context, account *event.Integration, envelope *contract.Signal) (bool, error) {
	all, err := s.sender(account, envelope.Address).engagements(ctx, envelope.At)
	return len(all) > 0, err
}

// NoteEnvelope adds a mail's envelope to its sender's row in each upcoming wedding. Only the planners who own the mailbox get the
// subject, because an agency could otherwise read the subjects of anyone whom it adds to a wedding.
//
// backlog is set for mail from before the mailbox was connected, which counts as read if the sender has answered since.
func (s *Service) NoteEnvelope(ctx context.Context, account *event.Integration, envelope *contract.Signal, backlog bool) error {
	from := s.sender(account, envelope.Address)
	all, err := from.engagements(ctx, envelope.At)
	if err != nil {
		return err
	}
	for _, at := range all {
		r := s.remark(account, envelope, at.row.Person)
		r.SubjectOnly = true
		r.Unclear = slices.ContainsFunc(all, func(other membership) bool { return other.w.ID != at.w.ID && other.w.Agency == at.w.Agency })
		if !from.wroteToPlannerOf(at.w) {
			r.Withheld = true
			r.Text, r.By = "", ""
		}
		if answer := at.row.Answer; backlog && answer != nil && answer.At.After(envelope.At) {
			r.Read = answer.At
		}
		if err := s.Weddings.AddRemark(ctx, at.w.ID, r); err != nil && !errors.Is(err, facts.ErrNotFound) {
			return err
		}
	}
	return nil
}

// engagements returns the sender's memberships in the upcoming weddings that a mail of the given time may be about.
func (s *sender) engagements(ctx context.Context, written time.Time) ([]membership, error) {
	if s.spellings[0] == "" {
		return nil, nil
	}
	all, _, err := s.memberships(ctx)
	return collect.Filter(all, func(at membership) bool {
		p := at.w.Participants.ParticipantByID(at.row.Participant)
		if p == nil || !at.upcoming(s.Now()) || written.Before(p.Joined.Truncate(time.Second)) {
			return false
		}
		return s.wroteToPlannerOf(at.w) || s.sharesMailbox(at)
	}), err
}

// wroteToPlannerOf reports whether the receiver belongs to a wedding's agency or, if it has none, to the installation.
func (s *sender) wroteToPlannerOf(w *wedding.Wedding) bool {
	if w.Agency == "" {
		return len(s.receiver.Owner) == 0
	}
	return maps.Equal(s.receiver.Owner, event.AgencyOwner(w.Agency))
}

// sharesMailbox reports whether the receiver is the installation's account, and has sent the sender mail about a wedding.
func (s *sender) sharesMailbox(at membership) bool {
	return len(s.receiver.Owner) == 0 && slices.ContainsFunc(at.row.Methods, func(m tracking.Method) bool {
		entry, ok := s.Registry.Lookup(m.Integration)
		return ok && entry.MailAccount() == s.receiver.ID && !at.w.Recipients.Peek(m.Address).DeliveredAt.IsZero()
	})
}
