package exchange

import (
	"context"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
)

// Probe checks the health of a vendor, and lets the adapter classify the response. A panic counts as a failed probe.
// The caller must then free its call slot.
func (s *Service) Probe(ctx context.Context, id string, prober contract.Prober, conn contract.Connection) (outcome event.Probe) {
	outcome.At = s.Now().UTC()
	begun := time.Now()
	var err error
	defer func() {
		if err != nil {
			outcome.OK = false
			outcome.Reason = routing.Reason(err) + ": " + err.Error()
		}
		outcome.Reason = outcome.Reason[:min(len(outcome.Reason), MaxDetail)]
		outcome.Duration = event.Duration(time.Since(begun))
	}()
	defer routing.Recovered(&err)
	now := s.Now()
	call, err := prober.Probe(now)
	if err != nil {
		return outcome
	}
	answer := contract.Exchange(ctx, conn, call, now, s.Do)
	verdict := conn.Classify(nil, answer)
	if answer.Err != nil {
		verdict = noResponseVerdict(verdict, answer.Err)
	}
	outcome.OK = verdict.Kind == contract.KindDelivered
	if !outcome.OK {
		outcome.Reason = strings.TrimSuffix(verdict.Reason+": "+verdict.Detail, ": ")
	}
	return outcome
}
