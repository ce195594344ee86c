package replies

import (
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// quotation is what a reply says about the message that it answers.
type quotation struct {
	memberships []membership
	doubtful    bool   // the message may be outdated, or went to another address
	linked      string // the person whose link it quotes
}

// allows reports whether a reply can be about a membership's wedding, and no other.
func (q *quotation) allows(at *membership) bool {
	return !slices.ContainsFunc(q.memberships, func(named membership) bool { return named.w.ID != at.w.ID })
}

// add adds the sender's memberships in a wedding. If there are none, it adds the person to whom the message was sent.
func (q *quotation) add(from *sender, w *wedding.Wedding, sentTo func(*messaging.Row, tracking.Method) bool) {
	if slices.ContainsFunc(q.memberships, func(at membership) bool { return at.w.ID == w.ID }) {
		return
	}
	if own := from.membershipsIn(w); len(own) > 0 {
		q.memberships = append(q.memberships, own...)
		return
	}
	q.doubtful = true
	for _, row := range w.Rows(from.directory) {
		if row.Person != "" && slices.ContainsFunc(row.Methods, func(m tracking.Method) bool { return sentTo(&row, m) && from.hears(m.Integration) }) {
			q.memberships = append(q.memberships, membership{w: w, row: row})
			return
		}
	}
}

// quoted returns the memberships that a signal's reference, token or invitation names.
func (s *sender) quoted(ctx context.Context, signal *contract.Signal) (q quotation, err error) {
	ref := &signal.Reference
	for _, seq := range ref.Events {
		if !s.hears(ref.Integration) {
			break
		}
		id, accepted, err := s.weddingAt(ctx, seq)
		var w *wedding.Wedding
		if id != "" {
			w, err = s.Weddings.Get(ctx, id)
		}
		if err != nil && !errors.Is(err, facts.ErrNotFound) {
			return q, err
		}
		if w != nil {
			q.doubtful = q.doubtful || seq == slices.Max(ref.Events) && changedAfter(w, accepted)
			q.add(s, w, func(_ *messaging.Row, m tracking.Method) bool {
				return m.Integration == ref.Integration && (ref.Recipient == "" || address.Same(m.Contact, ref.Recipient))
			})
		}
	}
	nobody := func(*messaging.Row, tracking.Method) bool { return false }
	w, person, version, err := s.Weddings.Open(ctx, signal.Token)
	switch {
	case err == nil:
		q.doubtful, q.linked = q.doubtful || version != w.Version, person
		q.add(s, w, func(row *messaging.Row, _ tracking.Method) bool { return row.Person == person })
		for i, at := range q.memberships {
			if at.w.ID == w.ID {
				q.memberships[i].version = version + 1
			}
		}
	case !errors.Is(err, facts.ErrNotFound):
		return q, err
	case w != nil:
		if _, removed := w.Former(signal.Token); removed {
			q.add(s, w, nobody)
		}
	}
	for _, id := range protocol.InvitedTo(signal.UID) {
		for _, key := range wedding.InvitedKeys(id) {
			if w, err = s.Weddings.At(ctx, key); err != nil {
				return q, err
			}
			if w != nil {
				q.add(s, w, func(row *messaging.Row, m tracking.Method) bool { // anyone can guess a UID
					_, proven := provenVersion(signal, w, way{row.Person, m})
					return proven
				})
			}
		}
	}
	return q, nil
}

// changedAfter reports whether any of a wedding's facts was stated after a time, in Unix microseconds.
func changedAfter(w *wedding.Wedding, accepted int64) bool {
	for _, f := range w.Facts {
		if f.Current().Stamp.Accepted > accepted {
			return true
		}
	}
	return false
}
