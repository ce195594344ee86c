package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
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

func (a *API) routeRemarks(r router) {
	handle(r, "get-remarks", "GET /api/weddings/{id}/remarks", a.listRemarks, needs(access.WeddingsRead),
		"List people's comments and replies, newest first",
		details("It includes those of people who have left the wedding."+plannersOnlyDoc))
	handle(r, "read-remarks", "POST /api/weddings/{id}/remarks/read", a.readRemarks, needs(access.WeddingsWrite),
		"Mark comments and replies as read",
		details("Returns all of them."+plannersOnlyDoc))
	handle(r, "withdraw-decline", "DELETE /api/weddings/{id}/recipients/{row}/decline", a.withdrawDecline, needs(access.WeddingsWrite),
		"Withdraw a person's decline", responds(http.StatusOK),
		details("The person then has no answer, and must confirm."+plannersOnlyDoc))
}

// remarkRows returns the rows of the people who have written to the planner.
func (a *API) remarkRows(ctx context.Context, id string) (*wedding.Wedding, []messaging.Row, error) {
	w, err := a.managedWedding(ctx, id, plannersOnly)
	if err != nil {
		return nil, nil, err
	}
	rows := a.cfg.Weddings.Rows(w)
	return w, append(w.Table().RemarkRows(rows), rows...), nil
}

func (a *API) listRemarks(ctx context.Context, in *weddingInput) (*body[page[ListedRemark]], error) {
	_, rows, err := a.remarkRows(ctx, in.ID)
	items := []ListedRemark{}
	for _, row := range rows {
		for _, r := range row.Remarks {
			items = append(items, ListedRemark{r, row.ID, row.Name, row.Role})
		}
	}
	slices.SortStableFunc(items, func(a, b ListedRemark) int { return cmp.Compare(b.Number, a.Number) })
	items = slices.CompactFunc(items, func(a, b ListedRemark) bool { return a.Number == b.Number }) // a person can have several rows
	return listed(items, ""), err
}

func (a *API) readRemarks(ctx context.Context, in *weddingBodyInput[*RemarksRead]) (_ *body[page[ListedRemark]], err error) {
	read := cmp.Or(in.Body, &RemarksRead{})
	defer func() { a.audit(ctx, nil, "wedding.remarks.read", in.ID, fmt.Sprintf("%.128s", read.Row), err) }()
	w, rows, err := a.remarkRows(ctx, in.ID)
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
	if err := a.cfg.Weddings.ReadRemarks(ctx, w.ID, person, cmp.Or(read.UpTo, math.MaxUint64)); err != nil {
		return nil, err
	}
	return a.listRemarks(ctx, &weddingInput{in.ID})
}

// viaReply is the Via of an answer that the planner has taken from a reply.
const viaReply = "reply"

// answerByReply records what the planner has read in a reply, and then marks it as read. A repeat completes it after a failure.
func (a *API) answerByReply(ctx context.Context, id string, row *messaging.Row, version uint64, given PhoneAnswer) error {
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
		answer := answers.Answer{Declined: given.Declined, Via: viaReply, By: callerOf(ctx).Actor(), Withdraws: !given.Declined && row.Decline != nil}
		if err := a.cfg.Weddings.Answer(ctx, id, row.Person, version, answer); err != nil {
			return err
		}
	}
	return a.cfg.Weddings.ReadRemarks(ctx, id, row.Person, given.Reply)
}

func (a *API) withdrawDecline(ctx context.Context, in *rowInput) (_ *body[messaging.Row], err error) {
	defer func() { a.audit(ctx, nil, "wedding.decline.withdraw", in.ID, fmt.Sprintf("%.128s", in.Row), err) }()
	w, row, err := a.personRow(ctx, in.ID, in.Row)
	if err != nil {
		return nil, err
	}
	if err = a.cfg.Weddings.WithdrawDecline(ctx, w.ID, row.Person); errors.Is(err, facts.ErrNotFound) {
		return nil, problem.New(problem.NotFound, "%q has not declined, so there is nothing to withdraw", in.Row)
	}
	return a.afterAction(ctx, in.ID, in.Row, err)
}

// Remarks returns people's comments and replies, newest first (get-remarks).
func (l Local) Remarks(ctx context.Context, id string) ([]ListedRemark, error) {
	return items(call(ctx, l, "get-remarks", l.api.listRemarks, &weddingInput{id}))
}

// ReadRemarks marks comments and replies as read, and returns all of them (read-remarks).
func (l Local) ReadRemarks(ctx context.Context, id string, read RemarksRead) ([]ListedRemark, error) {
	return items(call(ctx, l, "read-remarks", l.api.readRemarks, &weddingBodyInput[*RemarksRead]{id, &read}))
}

// WithdrawDecline forgets a person's decline, and returns the person's row (withdraw-decline).
func (l Local) WithdrawDecline(ctx context.Context, id, row string) (messaging.Row, error) {
	return bodyOf(call(ctx, l, "withdraw-decline", l.api.withdrawDecline, &rowInput{id, row}))
}
