package integrations

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/problem"
)

// mailboxTestTimeout is longer than the test's own.
const mailboxTestTimeout = time.Minute

func (svc *Service) testMailbox(ctx context.Context, in *Ref) (_ *mailbox.RoundTrip, err error) {
	var result mailbox.RoundTrip
	done := svc.onIntegration(ctx, "integration.test_mailbox", in.ID)
	defer func() { done(result.Result, &err) }()
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	result, err = svc.cfg.Engine.TestMailbox(ctx, in.ID)
	if errors.Is(err, contract.ErrUntestable) {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	return &result, err
}
