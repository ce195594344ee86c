package webhook_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/webhook"
)

// busyOnce refuses the first event, as an overloaded node does.
type busyOnce struct {
	webhook.Publisher
	refused atomic.Bool
}

func (b *busyOnce) Publish(ctx context.Context, d ingest.Draft) (ingest.Receipt, error) {
	if !b.refused.Swap(true) {
		return ingest.Receipt{}, problem.New(problem.LogUnavailable, "try again")
	}
	return b.Publisher.Publish(ctx, d)
}

func TestAMessageHasItsEffectOnceItIsStored(t *testing.T) {
	t.Parallel()
	var effects atomic.Int64
	m := message("m1", `{"coupleId":"c1"}`)
	m.Stored = func(context.Context, *event.Event) error { effects.Add(1); return nil }
	n := start(t, func(c *webhook.Config) {
		c.Directory = only{&scripted{reception: contract.Reception{Messages: []event.Message{m}}}}
		c.Publisher = &busyOnce{Publisher: c.Publisher}
	})
	for i, want := range []struct {
		status  int
		effects int64
	}{{http.StatusServiceUnavailable, 0}, {http.StatusAccepted, 1}, {http.StatusOK, 1}} {
		if a := n.do(t, "POST", venuePath, nil, []byte(`{}`)); a.status != want.status || effects.Load() != want.effects {
			t.Errorf("request %d: %d %s after %d effects, want %+v", i+1, a.status, a.body, effects.Load(), want)
		}
	}
}

type unusedLog struct{ t *testing.T }

func (l unusedLog) Append(_ context.Context, ev *event.Event) (journal.Appended, error) {
	l.t.Errorf("%+v was published", ev)
	return journal.Appended{}, nil
}

func (l unusedLog) AppendAll(_ context.Context, events []*event.Event) ([]journal.Appended, error) {
	l.t.Errorf("%+v were published", events)
	return make([]journal.Appended, len(events)), nil
}

func TestAWithheldMessageIsAcceptedOnceAndNotPublished(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	m := message("m1", `{"coupleId":"c1"}`)
	m.Withheld = true
	m.Stored = func(_ context.Context, ev *event.Event) error {
		if ev.Channel != "couple:c1" {
			t.Errorf("the event is %+v", ev)
		}
		if calls.Add(1) == 1 {
			return journal.ErrUnavailable
		}
		return nil
	}
	n := start(t, func(c *webhook.Config) {
		c.Directory = only{&scripted{reception: contract.Reception{Messages: []event.Message{m}}}}
		var err error
		c.Publisher, err = ingest.New(ingest.Config{Log: unusedLog{t}})
		must(t, err)
	})
	for i, want := range []int{http.StatusServiceUnavailable, http.StatusAccepted, http.StatusAccepted} {
		if a := n.do(t, "POST", venuePath, nil, []byte(`{}`)); a.status != want {
			t.Errorf("request %d: %d %s, want %d", i+1, a.status, a.body, want)
		}
	}
	if got := calls.Load(); got != 2 {
		t.Errorf("%d calls, want 2", got)
	}
}
