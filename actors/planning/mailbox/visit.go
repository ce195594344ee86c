package mailbox

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/cluster/stream"
)

// notedPrefix, followed by a hash, is the key in the "seen" bucket of a mail whose envelope has been stored.
const notedPrefix = "mailbox-noted."

// visit passes a mail on if it answers, quotes or returns one from wedsync, and reports whether it does. Of a participant's other
// mail, it passes on only the envelope. backlog is set during a mailbox's first read.
func (r *reader) visit(ctx context.Context, x *session, m message, backlog bool) (answers bool, err error) {
	envelope := r.account.Envelope(m.header, m.head)
	envelope.At = cmp.Or(m.arrived, time.Now())
	known, err := r.Replies.FromParticipant(ctx, &r.account.entry.Integration, &envelope)
	if err != nil {
		return false, err
	}
	if !known && !m.quotes {
		if wanted, err := x.anyPart(m.uid, nil, m.header, r.account.MayAnswer); !wanted {
			return false, err
		}
	}
	if erased, err := r.senderErased(ctx, &envelope); erased || err != nil {
		return false, err
	}
	raw, err := x.whole(m.uid)
	if err != nil {
		return false, err
	}
	answers = r.account.Answers(raw)
	if !answers && known {
		if answers, err = r.Replies.Issued(ctx, r.account.QuotedToken(raw)); err != nil {
			return false, err
		}
	}
	switch {
	case answers:
		return true, r.receive(ctx, r.account.id(), raw)
	case known:
		return false, r.noteOnce(ctx, &envelope, backlog)
	}
	return false, nil
}

// senderErased reports whether a mail's sender was erased after it had arrived.
func (r *reader) senderErased(ctx context.Context, envelope *contract.Signal) (bool, error) {
	erased, err := r.Erased(ctx)
	return erased.Since(envelope.At).HasPerson(event.AgencyOf(r.account.entry.Integration.Owner), address.Key(envelope.Address)), err
}

// noteOnce stores an envelope unless it has done so before. Otherwise moving a mail would bring back a remark that was erased.
func (r *reader) noteOnce(ctx context.Context, envelope *contract.Signal, backlog bool) error {
	key := notedPrefix + shorthash.Of(r.account.id()+" "+envelope.ID, 2*hashBytes)
	if _, err := r.Seen().Get(ctx, key); !errors.Is(err, stream.ErrNotFound) {
		return err
	}
	if err := r.Replies.NoteEnvelope(ctx, &r.account.entry.Integration, envelope, backlog); err != nil {
		return err
	}
	_, err := r.Seen().Put(ctx, key, []byte("0"))
	return err
}
