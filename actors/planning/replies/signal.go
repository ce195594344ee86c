package replies

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// apply acts on a signal that an integration has received, and reports whether it recorded an answer.
func (s *Service) apply(ctx context.Context, in *event.Integration, signal *contract.Signal) (answered bool, err error) {
	if err := s.updateSuppression(ctx, in, signal); err != nil {
		return false, err
	}
	switch signal.Kind {
	case contract.SignalReply:
		answered, err = s.handleReply(ctx, in, signal)
	case contract.SignalComplaint:
		if s.isRecipient(signal) {
			err = s.complain(ctx, in, &signal.Reference)
		}
	case contract.SignalBounce:
		err = s.bounce(ctx, in, signal.Address)
	case contract.SignalButton:
		answered, err = s.pressButton(ctx, in, signal)
	case contract.SignalCalendar:
		answered, err = s.replyToInvitation(ctx, in, signal)
	case contract.SignalOptOut, contract.SignalOptIn, contract.SignalCall, contract.SignalIgnored:
	}
	if errors.Is(err, facts.ErrNotFound) || errors.Is(err, facts.ErrOver) || errors.Is(err, facts.ErrChanged) {
		s.Log.Info().Err(err).Str("integration", in.ID).Msg("ignoring an answer that is not valid, or not about the current values")
		return false, nil
	}
	return answered, err
}

// updateSuppression notes what a signal shows about its address. One that a person writes from no longer bounces.
func (s *Service) updateSuppression(ctx context.Context, in *event.Integration, signal *contract.Signal) (err error) {
	written := slices.Contains([]contract.SignalKind{contract.SignalReply, contract.SignalButton, contract.SignalCalendar}, signal.Kind)
	for _, spelling := range spellings(signal.Address) {
		switch c := s.Weddings.AddressBook().SuppressionAddress(in, spelling); {
		case signal.Kind == contract.SignalOptOut:
			err = errors.Join(err, s.Weddings.Suppressions.Add(ctx, c, event.ReasonOptedOut))
		case signal.Kind == contract.SignalOptIn:
			err = errors.Join(err, s.Weddings.Suppressions.Remove(ctx, c))
		case written && byPerson(signal) && s.Weddings.Suppressions.Reason(c) == event.ReasonBounced:
			err = errors.Join(err, s.Weddings.Suppressions.RemoveUnless(ctx, c, suppression.IsRefusal))
		}
	}
	return err
}

// byPerson reports whether the owner of a signal's address has sent it personally.
func byPerson(signal *contract.Signal) bool { return !signal.Unverified && !signal.Automatic }

// weddingAt returns the wedding of an event in the log, or "", and when the event was accepted, in Unix microseconds.
func (s *Service) weddingAt(ctx context.Context, seq uint64) (id string, accepted int64, err error) {
	ev, err := s.Journal.EventAt(ctx, seq)
	if errors.Is(err, stream.ErrNotFound) {
		return "", 0, nil
	}
	if err != nil {
		return "", 0, err
	}
	id = ev.WeddingID
	if st := s.Weddings.Statement(ev); st != nil {
		id = st.IDs[0]
	}
	return id, ev.AcceptedAt.UnixMicro(), nil
}

// way is a method that reaches a person.
type way struct {
	person string
	tracking.Method
}

// ways returns the methods of a wedding's people that an integration may speak for.
func (s *Service) ways(w *wedding.Wedding, receiver *event.Integration) (all []way) {
	for _, row := range w.Rows(s.Weddings.Directory()) {
		for _, m := range row.Methods {
			if sender, ok := s.Registry.Lookup(m.Integration); ok && row.Person != "" && s.Weddings.AddressBook().Vouches(receiver, &sender.Integration) {
				all = append(all, way{row.Person, m})
			}
		}
	}
	return all
}

// pressButton records the answer of a button. If its values are outdated, the person is asked again.
func (s *Service) pressButton(ctx context.Context, in *event.Integration, signal *contract.Signal) (bool, error) {
	w, person, version, err := s.Weddings.Open(ctx, signal.Token)
	if err != nil {
		return false, err
	}
	ways := s.ways(w, in)
	at := slices.IndexFunc(ways, func(m way) bool { return m.person == person && sameSubscriber(m.Contact, signal.Address) })
	if at < 0 {
		return false, facts.ErrNotFound
	}
	reply := s.reply(person, version, ways[at].Kind, signal)
	reply.AskAt = &ways[at].Address
	if !signal.Declined {
		reply.Plain = &keeper.PlainYes{Remark: s.remark(in, signal, person), From: ways[at].Address}
	}
	err = s.Weddings.Command(ctx, w.ID, reply)
	return err == nil, err
}

// sameSubscriber reports whether a number that WhatsApp reports can be the one that was dialed. In some countries, it
// adds or drops a digit after the country code. The user may also have hidden the number.
func sameSubscriber(dialed, reported string) bool {
	digits := address.Key(reported)
	return !address.ResemblesPhone(reported) || strings.HasSuffix(address.Key(dialed), digits[max(len(digits)-8, 0):])
}

func (s *Service) reply(person string, version uint64, via string, signal *contract.Signal) *keeper.Reply {
	a := answers.Answer{Declined: signal.Declined, Via: via, By: oneLine(signal.By), At: s.Now().UTC()}
	delayed := !signal.At.IsZero() && a.At.Sub(signal.At) > 2*time.Second // vendors round the time down
	if delayed {
		a.At = signal.At.UTC()
	}
	return &keeper.Reply{Person: person, Version: version, Answer: a, Delayed: delayed}
}

// oneLine returns a name that a vendor has reported, fit for a page.
func oneLine(name string) string {
	line := []rune(strings.Join(strings.FieldsFunc(name, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " "))
	return string(line[:min(len(line), 128)])
}
