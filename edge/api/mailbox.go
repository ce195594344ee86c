package api

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/edge/problem"
)

// mailboxTestTimeout is longer than the test's own.
const mailboxTestTimeout = time.Minute

func (a *API) testMailbox(ctx context.Context, in *idInput) (_ *body[mailbox.RoundTrip], err error) {
	var result mailbox.RoundTrip
	done := a.onIntegration(ctx, "integration.test_mailbox", in.ID)
	defer func() { done(result.Result, &err) }()
	if _, err := a.changeable(ctx, in.ID); err != nil {
		return nil, err
	}
	if a.cfg.TestMailbox == nil {
		return nil, problem.New(problem.FieldInvalid, "this node reads no mailboxes")
	}
	result, err = a.cfg.TestMailbox(ctx, in.ID)
	if errors.Is(err, contract.ErrUntestable) {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	return &body[mailbox.RoundTrip]{result}, err
}

// TestMailbox sends a mail to an account's own address, and waits for it to come back (test-mailbox).
func (l Local) TestMailbox(ctx context.Context, id string) (mailbox.RoundTrip, error) {
	return bodyOf(call(ctx, l, "test-mailbox", l.api.testMailbox, &idInput{id}))
}
