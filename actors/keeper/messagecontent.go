package keeper

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// MessageContent is a wedding's message to a person, with what the composer needs to address it.
type MessageContent struct {
	messaging.MessageContent
	WeddingID string      `json:"weddingId"`
	Token     string      `json:"token,omitempty"`
	Owner     facts.Owner `json:"owner,omitempty"`    // the supplier or couple whom it reaches, if any
	Channels  []string    `json:"channels,omitempty"` // those whose mappings may apply to it

	// FormerAddress is set if it has a token, but goes to an address that has since been corrected or removed.
	FormerAddress bool `json:"formerAddress,omitempty"`
	// ReadOnly is set if it was written from the stored wedding. Its wedding may then learn only the facts in the delivery's content.
	ReadOnly bool `json:"-"`
}

// Told is what a delivered message has said.
type Told struct {
	Said    map[string]*tracking.SentValues // by Content.Wedding
	Covered []event.Content                 // of the other deliveries that it includes
	Written *tracking.Written               // for a system that was sent the current wedding
}

// PendingMessageOf describes to its wedding the delivery of an event to a person.
func (rp Reporter) PendingMessageOf(match registry.Match, st *facts.Statement) messaging.PendingMessage {
	return messaging.PendingMessage{Owner: rp.s.Router.OwnerReached(match, st.ChannelOwner, true), Viewer: viewer(match, st), Author: st.Author}
}

// BeginMessage reports that an attempt to a person is about to start, and returns what it must say about one wedding. It
// returns nil if the wedding does not admit the person, and facts.ErrNotFound if it has been deleted. If the result has a
// Skip, the pending message is finished.
func (rp Reporter) BeginMessage(ctx context.Context, d *event.Delivery, c event.Content, t messaging.PendingMessage) (*MessageContent, error) {
	result, err := rp.s.try(ctx, c.Wedding, &Report{Report: messaging.Report{Step: messaging.StepBegin, To: rp.s.Addresses(d), Content: c, Turn: &t}})
	if errors.Is(err, stream.ErrFull) {
		return rp.readMessage(ctx, d, c, t)
	}
	if err = cmp.Or(err, result.Err()); err == nil {
		err = rp.s.Correct(ctx, event.ResultID(d.ID, d.Replay), d.Channel, result.Corrections)
	}
	switch {
	case result.NotFound:
		return rp.transferredMessage(ctx, d, c, t)
	case err != nil:
		return nil, err
	case result.Superseded:
		return &MessageContent{Skip: event.ReasonSuperseded}, nil
	}
	return result.Message, nil
}

// PreviewMessage returns what a pending message would say now, without beginning an attempt.
func (rp Reporter) PreviewMessage(ctx context.Context, d *event.Delivery, c event.Content, t messaging.PendingMessage) (*MessageContent, error) {
	// The result of the person's last message may still be waiting for a checkpoint.
	if _, err := rp.s.try(ctx, c.Wedding, &Flush{}); err != nil {
		return nil, err
	}
	return rp.readMessage(ctx, d, c, t)
}

// readMessage writes the message content from the stored wedding.
func (rp Reporter) readMessage(ctx context.Context, d *event.Delivery, c event.Content, t messaging.PendingMessage) (*MessageContent, error) {
	w, err := rp.s.At(ctx, c.Wedding)
	if w == nil {
		return nil, cmp.Or(err, facts.ErrNotFound)
	}
	l := rp.MessageFrom(w, d, c, t)
	if l != nil {
		l.ReadOnly = true
	}
	return l, nil
}

// MessageFrom returns what a pending message would say according to the caller's copy of a wedding.
func (rp Reporter) MessageFrom(w *wedding.Wedding, d *event.Delivery, c event.Content, t messaging.PendingMessage) *MessageContent {
	to := rp.s.Addresses(d)
	return rp.addressMessage(w, w.Messenger().Content(to, c, t, rp.s.Now()), to, t.Owner)
}

// addressMessage completes the message content, unless it is nil. If owner is nil, the wedding supplies it.
func (rp Reporter) addressMessage(w *wedding.Wedding, text *messaging.MessageContent, to []tracking.Address, owner facts.Owner) *MessageContent {
	if text == nil {
		return nil
	}
	if owner == nil {
		owner = w.Recipients.Peek(to[0]).Owner
	}
	l := &MessageContent{MessageContent: *text, WeddingID: facts.PublicID(w.ID), Owner: maps.Clone(owner)}
	if l.Asks {
		l.Token = tokenFor(w, to, owner)
	}
	person := cmp.Or(w.Participants.ParticipantOf(owner), &team.Participant{Owner: owner})
	for _, role := range append(w.Participants.ParticipantsOf(person.PersonKey()), person) {
		l.Channels = collect.AppendNew(l.Channels, role.ChannelsOrDefault()...)
	}
	l.Channels = append(l.Channels, w.Channels...)
	l.FormerAddress = l.Token != "" && !rp.inUse(to[0], l.Channels)
	return l
}

// inUse reports whether an address is in its integration's settings, or in a mapping for one of the channels.
func (rp Reporter) inUse(a tracking.Address, channels []string) bool {
	if a.To == "" || slices.Contains(rp.s.Addresses(&event.Delivery{Integration: a.Integration}), a) {
		return true
	}
	dir := rp.s.Directory()
	for _, channel := range channels {
		for _, match := range dir.matchesOn(channel) {
			if match.Entry.Integration.ID == a.Integration && match.Recipient == a.To {
				return true
			}
		}
	}
	return false
}

// tokenFor returns the token for a message, or "" if an answer could not be attributed to one person.
func tokenFor(w *wedding.Wedding, to []tracking.Address, owner facts.Owner) string {
	key := w.Tracker().PersonKey(&tracking.Recipient{Address: to[0], Owner: owner, Personal: true})
	switch {
	case len(to) == 1:
		return w.Signer().TokenAt(key, to[0].To)
	case w.Participants.ParticipantOf(owner) != nil:
		return w.Signer().Token(key)
	}
	return ""
}

// Release finishes the pending messages to the addresses of d that need not be sent separately. None of their facts counts as failed.
func (rp Reporter) Release(ctx context.Context, d *event.Delivery, messages []event.Content) error {
	ended := *d
	ended.Contents = nil
	for _, c := range messages { // they share reports, because each costs a write
		at := slices.IndexFunc(ended.Contents, func(own event.Content) bool { return own.Wedding == c.Wedding && own.Correction == c.Correction })
		if at < 0 {
			at = len(ended.Contents)
			ended.Contents = append(ended.Contents, event.Content{Wedding: c.Wedding, Correction: c.Correction})
		}
		own := &ended.Contents[at]
		own.Events = append(own.Events, c.Events...)
		if len(c.Facts) > 0 { // a pending entry has the stamp of the newest fact, which a late event may only repeat
			newest := slices.MaxFunc(c.Facts, func(a, b event.Fact) int { return a.Stamp.Compare(b.Stamp) })
			own.Events = append(own.Events, newest.Stamp.Seq)
		}
	}
	return rp.Failed(ctx, &ended, event.Skipped, event.ReasonSuperseded)
}

// IsTransient reports whether a wedding that has failed with err may be available later.
func IsTransient(err error) bool {
	return errors.Is(err, stream.ErrUnavailable) || errors.Is(err, errBypassed) || errors.Is(err, context.DeadlineExceeded)
}
