package keeper

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Scrub removes the mentions of a person, of another couple or of an agency from a stored wedding.
type Scrub struct {
	Wedding string       `json:"wedding,omitempty"`
	Kind    event.IDKind `json:"kind,omitempty"`
	Person  string       `json:"person,omitempty"`
	Agency  string       `json:"-"` // set instead of the other fields, and only for a Keeper on this node
}

func (s *Scrub) subject() (*event.DataSubject, error) {
	if s.Agency != "" {
		return event.AgencySubject(s.Agency), nil
	}
	return event.NewDataSubject(s.Wedding, s.Kind, s.Person)
}

func (s *Scrub) validate() error {
	if cmp.Or(s.Wedding, s.Person, s.Agency) == "" {
		return errors.New("it names no couple, person or agency")
	}
	return nil
}

func (s *Scrub) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	who, err := s.subject()
	if err != nil {
		return Result{}, err
	}
	k.w.Privacy().Forget(k.Directory(), who)
	k.w.Privacy().Scrub(who, k.Now())
	return Result{}, k.verify(ctx)
}

// ForgetErased makes a wedding send the facts again whose pending deliveries an erasure has removed.
type ForgetErased struct {
	Erased tracking.Erased
}

func (c *ForgetErased) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	if k.w.Messenger().ForgetErased(k.w.Bind(k.Directory()), c.Erased, k.Now()) {
		k.wakeBy(k.Now().UTC())
		k.mustSave = true
	}
	return Result{}, k.verify(ctx)
}

// awaitsUpdate reports whether a recipient still waits for an update. One that follows an erasure has facts from the erased events.
func (k *Keeper) awaitsUpdate(to tracking.Address, c event.Content) bool {
	return strings.HasPrefix(c.Correction, messaging.NoticeUpdate) && k.w.Recipients.Peek(to).Awaits(c)
}

// erased reports whether the event with a stamp, or its delivery to an address, has been erased. A command that was
// under way during the erasure must not store it again.
func (k *Keeper) erased(stamp event.Stamp, id, to string) bool {
	if id == k.id && k.exists() {
		id = k.w.ID // the key may be another wedding's ID
	}
	return k.Erased(event.Delivery{EventSeq: stamp.Seq, AcceptedAt: time.UnixMicro(stamp.Accepted), WeddingID: facts.PublicID(id), Recipient: to})
}
