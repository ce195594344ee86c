package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
)

// ReadRemarks marks remarks as read; see [answers.Remarks.MarkRead].
type ReadRemarks struct {
	Person string `json:"person,omitempty"`
	UpTo   uint64 `json:"upTo"`
}

func (c *ReadRemarks) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.w.RemarkLog().MarkRead(c.Person, c.UpTo, k.Now())
	k.reschedule()
	return Result{}, k.verify(ctx)
}

// AddRemark stores what a person has written.
type AddRemark struct {
	Remark answers.Remark
}

func (c *AddRemark) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	err := k.w.Book().AddRemark(c.Remark)
	if c.Remark.Kind == answers.RemarkMaybe || c.Remark.Kind == answers.RemarkReply {
		k.reschedule()
	}
	return refusal(err), k.verify(ctx)
}

// WithdrawDecline forgets a person's decline.
type WithdrawDecline struct {
	Person string
}

func (c *WithdrawDecline) validate() error { return requireID("person", c.Person) }

func (c *WithdrawDecline) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	withdrawn := k.w.Book().WithdrawDecline(c.Person)
	if withdrawn {
		k.reschedule()
	}
	return Result{NotFound: !withdrawn}, k.verify(ctx)
}

// AddRemark stores what a person has written. It sets the time if that is missing or in the future, and returns the errors of
// [answers.Book.AddRemark].
func (s *Service) AddRemark(ctx context.Context, id string, r answers.Remark) error {
	if now := s.Now(); r.At.IsZero() || r.At.After(now) {
		r.At = now
	}
	return s.Command(ctx, id, &AddRemark{Remark: r})
}
