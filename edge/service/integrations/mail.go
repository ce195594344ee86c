package integrations

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// Mail is like mail, for an integration that is not stored and shares an account.
func (svc *Service) Mail(ctx context.Context, in event.Integration, settings map[string]string, eventType string, fields map[string]string) error {
	in.Vendor = "email"
	in.Settings, _ = json.Marshal(settings) // text cannot fail
	payload, _ := json.Marshal(fields)
	attempt, err := svc.cfg.Engine.Tell(ctx, svc.cfg.Registry.Draft(in), event.Event{Type: eventType, Payload: payload})
	if err == nil && attempt.Verdict != contract.KindDelivered.String() {
		err = fmt.Errorf("the mail account did not send it (%s)", attempt.Reason)
	}
	return err
}
