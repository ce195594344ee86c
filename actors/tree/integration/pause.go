package integration

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
)

// followPause adopts a change of the stored pause, unless the actor made that change itself.
func (in *integration) followPause(before, after *event.Pause) {
	ownChange := samePause(after, in.paused) && !samePause(after, before)
	staysUnpaused := after == nil && in.paused == nil
	if ownChange || staysUnpaused {
		return
	}
	in.paused = after
	in.askAgain() // an admin has changed something
}

func samePause(a, b *event.Pause) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.By == b.By && a.Reason == b.Reason
}

// pauseItself pauses the integration after a response that only an admin can fix. Only probes are sent. The pause is
// stored in the registry, so that admins see it and it survives a restart.
func (in *integration) pauseItself(v contract.Verdict) {
	p := event.Pause{Reason: exchange.Describe(v), By: event.PausedBySystem, At: in.cfg.Now().UTC()}
	if was := in.paused; was != nil {
		if was.Wanted() || was.Reason == p.Reason {
			return
		}
		p.At = was.At
	}
	in.paused = &p
	in.log.Error().Str("reason", p.Reason).Time("next_probe", in.breaker.NextProbe()).
		Msg("integration paused: the vendor rejects every call; deliveries stay pending and one is retried periodically")
	in.storePause("pausing the integration", func(ctx context.Context) error { return in.cfg.Registry.Pause(ctx, in.id, p) })
}

// resumeItself ends an automatic pause, because the vendor has accepted a delivery.
func (in *integration) resumeItself() {
	if in.paused == nil || in.paused.Wanted() {
		return
	}
	in.paused = nil
	in.storePause("resuming the integration", func(ctx context.Context) error { return in.cfg.Registry.ResumeBySystem(ctx, in.id) })
}

// storePause stores the start or the end of an automatic pause after the previous one. An end that overtook its start
// would leave the integration paused.
func (in *integration) storePause(what string, write func(context.Context) error) {
	previous, done := in.pauseStored, make(chan struct{})
	started := in.Work(func(ctx context.Context) func() {
		defer close(done)
		if previous != nil {
			<-previous // that worker ends when ctx does
		}
		_ = in.Runtime.Persist(ctx, what, write)
		return nil
	})
	if started {
		in.pauseStored = done
	}
}

// askAgain forgets the vendor's responses after an admin has changed something, so that it is called immediately.
func (in *integration) askAgain() {
	in.recovered = in.recovered || in.breaker.State() != delivery.Closed
	in.breaker.Reset()
	in.blockage = blockage{}
	in.throttled = nil
	in.probes.forget()
	for t := range in.inbox.Tasks() {
		t.Pausing = false
	}
	if holds := in.holds(); holds.Applies(event.HoldRejected) && !holds.Has(hold.Halts) { // a probe may end the pause
		in.breaker.Ask(in.cfg.Now())
	}
}
