package replies

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// replyToInvitation records the answer of an attendee, if it is verified and the invitation was sent to that address.
// Any other calendar reply becomes a remark that says what it was.
func (s *Service) replyToInvitation(ctx context.Context, in *event.Integration, signal *contract.Signal) (answered bool, err error) {
	w, invitees, err := s.invitees(ctx, in, signal.UID)
	if err != nil {
		return false, err
	}
	over := w != nil && (w.Facts.Status() == facts.Cancelled || w.Snapshot().Over(s.Now()))
	if over && signal.Text == "" { // deleting an entry declines it
		return false, facts.ErrOver
	}
	senders, exact := possibleSenders(invitees, signal)
	proven := slices.ContainsFunc(senders, func(m way) bool {
		_, ok := provenVersion(signal, w, m)
		return ok
	})
	described := *signal
	described.Text, described.Unverified = describeCalendarReply(signal), signal.Unverified && !proven || !exact
	if len(senders) == 0 {
		if signal.Text == "" {
			return false, facts.ErrNotFound
		}
		return s.handleReply(ctx, in, &described) // the note may be about another wedding of the sender's
	}
	declinesFormerDate := signal.Declined && w.Facts.Postponed()
	counts := !described.Unverified && w.Facts.Status() != facts.Cancelled && !declinesFormerDate
	for _, m := range senders {
		r := s.remark(in, &described, m.person)
		r.Via = answers.ViaCalendar
		switch {
		case counts && signal.Tentative:
			r = s.remark(in, signal, m.person)
			r.Kind, r.Via, r.Unverified = answers.RemarkMaybe, answers.ViaCalendar, false
		case counts:
			err := s.answerInvitation(ctx, w, m, signal)
			if err != nil && !errors.Is(err, facts.ErrChanged) && !errors.Is(err, facts.ErrOver) {
				return answered, err
			}
			answered = answered || err == nil
			inComment := err == nil && utf8.RuneCountInString(signal.Text) <= answers.MaxCommentChars
			if inComment || signal.Text == "" {
				continue
			}
		}
		if err := s.Weddings.AddRemark(ctx, w.ID, r); err != nil {
			return answered, err
		}
	}
	return answered, nil
}

// answerInvitation records a yes or a no. After a yes to outdated values, the person is asked again.
func (s *Service) answerInvitation(ctx context.Context, w *wedding.Wedding, m way, signal *contract.Signal) error {
	version, ok := w.VersionOf(signal.Sequence)
	if !ok && !signal.Declined { // it is not known which values the invitation had
		version = math.MaxUint64
	}
	reply := s.reply(m.person, version, answers.ViaCalendar, signal)
	reply.AskAt, reply.Answer.Comment = &m.Address, signal.Text
	if note := []rune(signal.Text); len(note) > answers.MaxCommentChars { // a remark has all of it
		reply.Answer.Comment = string(note[:answers.MaxCommentChars-1]) + "…"
	}
	return s.Weddings.Command(ctx, w.ID, reply)
}

// describeCalendarReply returns a calendar reply in words, followed by its note.
func describeCalendarReply(signal *contract.Signal) string {
	verb := "accepted"
	switch {
	case signal.Declined:
		verb = "declined"
	case signal.Tentative:
		verb = "tentatively accepted"
	}
	return strings.TrimSpace("[" + verb + " the calendar invitation]\n" + signal.Text)
}

// possibleSenders returns one way for each invitee who may have sent a reply. exact is true if they were invited at the
// sender's address. Otherwise the sender may be behind an alias: at the same domain or, if a single person was invited,
// anywhere. The last guess is made only for a refusal, which the planner must not miss.
func possibleSenders(invitees []way, signal *contract.Signal) (senders []way, exact bool) {
	matching := func(match func(contact string) bool) (found []way) {
		for _, m := range invitees {
			if match(m.Contact) && !slices.ContainsFunc(found, func(other way) bool { return other.person == m.person }) {
				found = append(found, m)
			}
		}
		return found
	}
	domain := func(mailbox string) string {
		key := address.Key(mailbox)
		return key[strings.LastIndexByte(key, '@')+1:]
	}
	if senders = matching(func(contact string) bool { return address.Same(contact, signal.Address) }); len(senders) > 0 {
		return senders, true
	}
	senders = matching(func(contact string) bool { return domain(contact) == domain(signal.Address) })
	if all := matching(func(string) bool { return true }); len(all) == 1 && signal.Declined {
		senders = all
	}
	return senders, false
}

// invitees returns the wedding that an invitation's UID names, or nil, and the ways by which that invitation is sent.
func (s *Service) invitees(ctx context.Context, in *event.Integration, uid string) (w *wedding.Wedding, invitees []way, err error) {
	for _, id := range protocol.InvitedTo(uid) {
		for _, key := range wedding.InvitedKeys(id) {
			if w, err = s.Weddings.At(ctx, key); err != nil {
				return nil, nil, err
			}
			if w == nil {
				continue
			}
			if invitees = slices.DeleteFunc(s.ways(w, in), func(m way) bool { return !s.invited(m.Integration, uid, id) }); len(invitees) > 0 {
				return w, invitees, nil
			}
			break
		}
	}
	return nil, nil, nil
}

// invited reports whether uid identifies an integration's invitations to a wedding.
func (s *Service) invited(integration, uid, id string) bool {
	entry, ok := s.Registry.Lookup(integration)
	if !ok {
		return false
	}
	conn, _ := entry.Connection() // a misconfigured integration has invited nobody
	inviter, ok := conn.(interface {
		SentInvitation(uid, wedding string) bool
	})
	return ok && inviter.SentInvitation(uid, id)
}
