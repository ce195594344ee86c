package replies

import (
	"context"
	"crypto/subtle"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/wedding"
)

// A mailbox gets mail about anything, so a yes by mail counts only if it answers a message from wedsync. That message names
// the wedding, the person and the version.

// handleMail confirms if a mail is a plain yes to a message that the sender was sent. Otherwise it adds the mail's text to
// the sender's row in each wedding that it may be about.
func (s *sender) handleMail(ctx context.Context, received *contract.Signal, quoted *quotation) (answered bool, err error) {
	memberships := quoted.memberships
	if len(memberships) == 0 {
		if memberships, _, err = s.memberships(ctx); err != nil {
			return false, err
		}
	}
	signal := *received
	isSender := func(at *membership) bool { return slices.ContainsFunc(at.row.Methods, s.uses) }
	// Anyone who has a person's link or mail can answer for that person anyway.
	if slices.ContainsFunc(quoted.memberships, func(at membership) bool { return at.row.Person == quoted.linked && isSender(&at) }) {
		signal.Unverified = false
	}
	at, version := answeredMembership(&signal, memberships)
	if at == nil {
		return false, s.leaveRemarks(ctx, &signal, memberships)
	}
	signal.Unverified = signal.Unverified && !isSender(at)
	answers := signal.Kind == contract.SignalReply && signal.Direct && byPerson(&signal) && isSender(at)
	if answers && isPlainYes(signal.Text, append([]string{at.row.Name}, signal.Names...)...) {
		if answered, err := s.confirm(ctx, &signal, at, version); answered || err != nil {
			return answered, err
		}
	}
	at.version = version + 1
	return false, s.leaveRemarks(ctx, &signal, []membership{*at})
}

// answeredMembership returns the membership and the version of the message whose proof a mail has, or nil.
func answeredMembership(signal *contract.Signal, memberships []membership) (*membership, uint64) {
	for i, at := range memberships {
		for _, m := range at.row.Methods {
			if version, ok := provenVersion(signal, at.w, way{at.row.Person, m}); ok {
				return &memberships[i], version
			}
		}
	}
	return nil, 0
}

// provenVersion reports whether a mail has the proof of a message that was sent one way, and returns that message's version.
func provenVersion(signal *contract.Signal, w *wedding.Wedding, sent way) (uint64, bool) {
	if signal.Proof == "" || contract.ReachByKind(sent.Kind).Address != event.AddressEmail {
		return 0, false
	}
	for version, token := range w.Signer().RecentTokens(sent.person, sent.To) {
		if subtle.ConstantTimeCompare([]byte(origin.Proof(token)), []byte(signal.Proof)) == 1 {
			return version, true
		}
	}
	return 0, false
}
