package admission_test

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/cluster/stream"
)

// publishersWith returns Publishers that take an event's class from its source, and its number of deliveries from its type.
func publishersWith(b admission.Backlog) *admission.Publishers {
	classes := map[string]priority.Class{"urgent": priority.Urgent, "bulk": priority.Bulk}
	deliveries := map[string]int{"note": 1, "broadcast": 40, "flood": 10_000}
	return admission.NewPublishers(admission.PublishersConfig{
		Backlog: func() admission.Backlog { return b },
		ClassOf: func(events ...*event.Event) priority.Class { return classes[events[0].Source] },
		Fanout:  func(ev *event.Event) int { return deliveries[ev.Type] },
		Cores:   2,
	})
}

// flood returns a request that is heavy by itself.
func flood(source string, channels int) (events []*event.Event) {
	for range channels {
		events = append(events, &event.Event{Source: source, Type: "flood"})
	}
	return events
}

func TestWebhooksAreRefusedLast(t *testing.T) {
	t.Parallel()
	sources := []string{"api", "bulk", "urgent", "webhook:crm"}
	for name, tt := range map[string]struct {
		lag, remaining time.Duration
		refused        int
	}{
		"within the bound":            {30 * time.Second, 59 * time.Second, 0},
		"after a takeover":            {5 * time.Second, time.Hour, 0},
		"blocked, and not overloaded": {time.Hour, 0, 0},
		"past the bound":              {30 * time.Second, 61 * time.Second, 1},
		"far behind":                  {time.Minute, 6 * time.Minute, 3},
		"past every bound":            {time.Minute, time.Hour, 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := publishersWith(admission.Backlog{Lag: tt.lag, Remaining: tt.remaining})
			var refused []string
			for _, source := range sources {
				done, err := p.Admit(t.Context(), flood(source, 1))
				if err == nil {
					done()
					continue
				}
				refused = append(refused, source)
				overload, ok := errors.AsType[*event.OverloadError](err)
				if !ok || overload.RetryAfter <= 0 || !errors.Is(err, stream.ErrUnavailable) {
					t.Errorf("%s: %v does not ask for a retry", name, err)
				}
			}
			if want := sources[:tt.refused]; !slices.Equal(refused, want) {
				t.Errorf("%s: refused %v, want %v", name, refused, want)
			}
		})
	}
}

// offer publishes for four seconds. It returns the numbers of requests that were refused immediately and after a wait.
func offer(t *testing.T, every time.Duration, store func()) (quickly, late int64) {
	t.Helper()
	p := publishersWith(admission.Backlog{})
	var immediate, delayed atomic.Int64
	var publishing sync.WaitGroup
	for range 4 * time.Second / every {
		publishing.Go(func() {
			began := time.Now()
			switch done, err := p.Admit(t.Context(), flood("api", 16)); {
			case err == nil:
				store()
				done()
			case time.Since(began) == 0:
				immediate.Add(1)
			default:
				delayed.Add(1)
			}
		})
		<-time.After(every)
	}
	publishing.Wait()
	return immediate.Load(), delayed.Load()
}

func TestPublishersBeyondALongLineAreRefusedImmediately(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := make(chan struct{}, 1)
		quickly, late := offer(t, time.Millisecond, func() {
			disk <- struct{}{}
			<-time.After(10 * time.Millisecond)
			<-disk
		})
		if quickly < 3000 || quickly > 3400 || late > 0 {
			t.Errorf("of 4,000 requests, %d were refused immediately and %d later; want about 3,300 and 0", quickly, late)
		}
	})
}

func TestWhoPassesALongLine(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		line    priority.Class // of 2,000 heavy requests
		request []*event.Event
		refused bool
	}{
		"an urgent request":              {priority.Normal, flood("urgent", 1), false},
		"not in a line of its own class": {priority.Urgent, flood("urgent", 1), true},
		"a light request":                {priority.Normal, []*event.Event{{Type: "note"}}, false},
		"also behind a higher class":     {priority.Urgent, []*event.Event{{Type: "note"}}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := publishersWith(admission.Backlog{})
			for range 2000 {
				ticket := p.Window.Enter(admission.Request{Rank: turns.RankOf(tt.line, true), Size: 16})
				go func() {
					if ticket.Wait(t.Context()) == nil {
						time.AfterFunc(200*time.Millisecond, ticket.Done)
					}
				}()
			}
			<-time.After(time.Second)
			began := time.Now()
			_, err := p.Admit(t.Context(), tt.request)
			if waited := time.Since(began); (err != nil) != tt.refused || waited > time.Second {
				t.Errorf("%s: got %v after %v", name, err, waited)
			}
		})
	}
}

func TestPublishersWaitForAnElection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		elected := time.Now().Add(8 * time.Second)
		if quickly, late := offer(t, 2*time.Millisecond, func() { <-time.After(time.Until(elected)) }); quickly+late > 0 {
			t.Errorf("%d requests were refused immediately, and %d later", quickly, late)
		}
	})
}
