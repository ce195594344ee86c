package keeper

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Reply is a person's answer to the facts of a version.
type Reply struct {
	Person  string         `json:"person"`
	Version uint64         `json:"version"`
	Answer  answers.Answer `json:"answer"`
	// Delayed is set if the answer has taken time to arrive, so that a later one may be recorded already.
	Delayed bool `json:"delayed,omitempty"`
	// AskAt, if set, is where the person is asked again if the values have changed.
	AskAt *tracking.Address `json:"askAt,omitempty"`
	// Plain is set for a yes that was given without opening the link.
	Plain *PlainYes `json:"plain,omitempty"`
}

// PlainYes has what [messaging.Reminder.Acknowledge] needs if a yes does not count.
type PlainYes struct {
	Remark answers.Remark   `json:"remark"`
	From   tracking.Address `json:"from"`
}

func (c *Reply) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return refusal(k.answer(c)), k.verify(ctx)
}

// ensureSecret lets the wedding issue tokens.
func (k *Keeper) ensureSecret() {
	if len(k.w.Secrets) == 0 {
		k.w.Secrets = []string{rand.Text()}
	}
}

// Open returns the wedding, the person and the version of a token. It returns facts.ErrNotFound for a token that is
// not valid.
func (s *Service) Open(ctx context.Context, token string) (w *wedding.Wedding, person string, version uint64, err error) {
	id := answers.TokenWedding(token)
	if id == "" {
		return nil, "", 0, facts.ErrNotFound
	}
	if w, err = s.At(ctx, id); w == nil {
		return nil, "", 0, cmp.Or(err, facts.ErrNotFound)
	}
	person, version, err = w.Verify(token)
	return w, person, version, err
}

// AskAgain sends a participant the current facts now.
type AskAgain struct {
	Participant string
}

func (c *AskAgain) validate() error { return requireID("participant", c.Participant) }

func (c *AskAgain) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return refusal(k.w.AskAgain(k.Directory(), c.Participant, k.Now())), nil
}

// answer records a Reply.
func (k *Keeper) answer(r *Reply) error {
	p := k.w.People[r.Person]
	overtaken := p != nil && p.Answer != nil && p.Answer.At.Truncate(time.Second).After(r.Answer.At)
	if r.Delayed && overtaken {
		return facts.ErrChanged
	}
	var err error
	if r.Plain != nil {
		err = k.w.Reminder().Acknowledge(r.Version, r.Answer, r.Plain.Remark, r.Plain.From, k.Now())
	} else {
		err = k.w.Book().Answer(r.Person, r.Version, r.Answer)
	}
	declinedOtherDate := r.Plain == nil && k.w.Book().Decline(r.Person) == event.DeclinedOtherDate
	if r.AskAt != nil && (errors.Is(err, facts.ErrChanged) || declinedOtherDate) {
		k.w.Reminder().AskAt(r.Person, *r.AskAt, k.Now())
	}
	return err
}
