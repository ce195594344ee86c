package deliveries

import (
	"context"
	"net/http"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/webhook"
)

// PreviewDeadInput names the dead letter of an incoming webhook.
type PreviewDeadInput struct {
	DeadRef
	Body TriedSettings
}

// TriedSettings replaces an integration's settings in a preview.
type TriedSettings struct {
	Incoming string `json:"incoming,omitempty" doc:"An expression to try in place of the integration's setting incoming."`
}

func (svc *Service) previewDead(ctx context.Context, in *PreviewDeadInput) (*webhook.WebhookPreview, error) {
	b, err := svc.getDead(ctx, &in.DeadRef) // masked, so that an expression cannot reveal a secret
	if err != nil {
		return nil, err
	}
	if b.Letter.Incoming == nil {
		return nil, problem.New(problem.FieldInvalid, "dead letter %d is not an incoming webhook; preview its event with the integration instead", in.Seq)
	}
	var conn contract.Connection
	if in.Body.Incoming != "" {
		e, err := visible.Integration(ctx, svc.cfg.Registry, b.Letter.Delivery.Integration)
		if err != nil {
			return nil, err
		}
		if conn, err = e.ConnectionWith("incoming", in.Body.Incoming); err != nil {
			return nil, problem.New(problem.FieldInvalid, "%v", err)
		}
	}
	return new(svc.cfg.Webhooks.Preview(ctx, &b.Letter, conn)), nil
}

// replayIncoming publishes a kept webhook, and removes its dead letter.
func (svc *Service) replayIncoming(ctx context.Context, seq uint64) (Replayed, error) {
	b, err := svc.letter(ctx, seq) // it may have been erased since it was selected
	if err != nil {
		return Replayed{}, err
	}
	d := &b.Letter.Delivery
	if err := svc.cfg.Webhooks.Replay(ctx, b.Letter); err != nil {
		if p := op.ProblemOf(err); p.Status < http.StatusInternalServerError {
			svc.maskTexts(d.Integration, &p.Detail)
			err = problem.New(problem.ReplayImpossible, "%s; fix that first, or discard the dead letter", p.Detail)
		}
		return Replayed{}, err
	}
	return Replayed{Seq: b.Seq, Delivery: d.ID, Replay: d.Replay + 1, Published: true}, svc.cfg.Log.RemoveDeadLetter(ctx, b.Seq)
}
