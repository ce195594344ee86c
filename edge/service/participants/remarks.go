package participants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// ListedRemark is a comment or a reply, with the person who wrote it.
type ListedRemark struct {
	answers.Remark
	Row  string `json:"row" doc:"The id of the person's row. A person who has left the wedding has no row among its recipients."`
	Name string `json:"name"`
	Role string `json:"role,omitempty"`
}

// RemarksRead selects the remarks that the planner has read.
type RemarksRead struct {
	UpTo uint64 `json:"upTo,omitempty" doc:"The number of the last remark that the planner has seen, so that a newer one stays unread. Default: all."`
	Row  string `json:"row,omitempty" doc:"Only this person's remarks. Default: everyone's."`
}

// remarkRows returns the rows of the people who have written to the planner.
func (svc *Service) remarkRows(ctx context.Context, id string) (*wedding.Wedding, []messaging.Row, error) {
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, id, op.PlannersOnly)
	if err != nil {
		return nil, nil, err
	}
	rows := svc.cfg.Weddings.Rows(w)
	return w, append(w.Table().RemarkRows(rows), rows...), nil
}

func (svc *Service) listRemarks(ctx context.Context, in *op.Wedding) (*op.Page[ListedRemark], error) {
	_, rows, err := svc.remarkRows(ctx, in.ID)
	items := []ListedRemark{}
	for _, row := range rows {
		for _, r := range row.Remarks {
			items = append(items, ListedRemark{r, row.ID, row.Name, row.Role})
		}
	}
	slices.SortStableFunc(items, func(a, b ListedRemark) int { return cmp.Compare(b.Number, a.Number) })
	items = slices.CompactFunc(items, func(a, b ListedRemark) bool { return a.Number == b.Number }) // a person can have several rows
	return op.Listed(items, ""), err
}

func (svc *Service) readRemarks(ctx context.Context, in *op.WeddingWith[*RemarksRead]) (_ *op.Page[ListedRemark], err error) {
	read := cmp.Or(in.Body, &RemarksRead{})
	defer svc.cfg.Audit.Finish(ctx, "wedding.remarks.read", in.ID, fmt.Sprintf("%.128s", read.Row), &err)
	w, rows, err := svc.remarkRows(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	var person string
	if read.Row != "" {
		at := slices.IndexFunc(rows, func(row messaging.Row) bool { return row.ID == read.Row && row.Person != "" })
		if at < 0 {
			return nil, unknownRow(in.ID, read.Row)
		}
		person = rows[at].Person
	}
	if err := svc.cfg.Weddings.ReadRemarks(ctx, w.ID, person, cmp.Or(read.UpTo, math.MaxUint64)); err != nil {
		return nil, err
	}
	return svc.listRemarks(ctx, &op.Wedding{ID: in.ID})
}

// viaReply is the Via of an answer that the planner has taken from a reply.
const viaReply = "reply"

// answerByReply records what the planner has read in a reply, and then marks it as read. A repeat completes it after a failure.
func (svc *Service) answerByReply(ctx context.Context, id string, row *messaging.Row, version uint64, given PhoneAnswer) error {
	at := slices.IndexFunc(row.Remarks, func(r answers.Remark) bool {
		return r.Number == given.Reply && r.Kind == answers.RemarkReply && !r.Withheld
	})
	switch {
	case at < 0:
		return problem.New(problem.FieldInvalid, "reply: remark %d is not a reply from %q that you can read; use a number from the row's remarks", given.Reply, row.ID)
	case given.Comment != "":
		return problem.New(problem.FieldInvalid, "comment: it is only for an answer by phone; leave out either comment or reply")
	case !row.Remarks[at].Read.IsZero():
		return problem.New(problem.PreconditionFailed, "the reply has already been marked as read; check the person's current answer")
	case row.Remarks[at].Outdated && !given.Declined:
		return problem.New(problem.PreconditionFailed, "the reply may not be about the current details; ask again, or confirm by phone")
	}
	wanted := tracking.StateConfirmed
	if given.Declined {
		wanted = tracking.Declined
	}
	if row.State != wanted || row.Answer == nil { // otherwise the person's own answer stands
		answer := answers.Answer{Declined: given.Declined, Via: viaReply, By: op.CallerOf(ctx).Actor(), Withdraws: !given.Declined && row.Decline != nil}
		if err := svc.cfg.Weddings.Answer(ctx, id, row.Person, version, answer); err != nil {
			return err
		}
	}
	return svc.cfg.Weddings.ReadRemarks(ctx, id, row.Person, given.Reply)
}

func (svc *Service) withdrawDecline(ctx context.Context, in *RowRef) (_ *messaging.Row, err error) {
	defer svc.cfg.Audit.Finish(ctx, "wedding.decline.withdraw", in.ID, fmt.Sprintf("%.128s", in.Row), &err)
	w, row, err := svc.personRow(ctx, in.ID, in.Row)
	if err != nil {
		return nil, err
	}
	if err = svc.cfg.Weddings.WithdrawDecline(ctx, w.ID, row.Person); errors.Is(err, facts.ErrNotFound) {
		return nil, problem.New(problem.NotFound, "%q has not declined, so there is nothing to withdraw", in.Row)
	}
	return svc.afterAction(ctx, in.ID, in.Row, err)
}
