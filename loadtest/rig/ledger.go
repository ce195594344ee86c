package rig

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// Ledger collects the history of a run while it happens. The zero value is empty, and is safe for concurrent use.
type Ledger struct {
	// EventID returns the ID by which the history knows an event that a subscriber has seen. The default is its field "id".
	EventID func(event []byte) string

	mu      sync.Mutex
	history checker.History
	notes   []string
	changed chan struct{} // closed by the next update; nil if no caller waits
}

// Update changes the history, and wakes the callers of Await. change must not call the ledger.
func (l *Ledger) Update(change func(*checker.History)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.history)
	if l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
}

// History returns the history so far. It is cheap, because it shares its lists' elements and its maps with the ledger. The
// caller may replace its fields and append to its lists, but must not change what is shared.
func (l *Ledger) History() *checker.History {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := l.history
	h.Ops, h.Receipts, h.Sightings = slices.Clip(h.Ops), slices.Clip(h.Receipts), slices.Clip(h.Sightings)
	h.Reads, h.Faults = slices.Clip(h.Reads), slices.Clip(h.Faults)
	return &h
}

// Await waits until the history satisfies wanted, or ctx is done.
func (l *Ledger) Await(ctx context.Context, wanted func(*checker.History) bool) error {
	for {
		changed := l.nextUpdate() // first, so that no update is missed
		h := l.History()
		if wanted(h) {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("after %d publishes, %d receipts and %d sightings: %w", len(h.Ops), len(h.Receipts), len(h.Sightings), ctx.Err())
		}
	}
}

func (l *Ledger) nextUpdate() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.changed == nil {
		l.changed = make(chan struct{})
	}
	return l.changed
}

// Notes describes the publishes that failed, and the subscriptions that ended or could not recover their events. Whether
// these are faults depends on the run.
func (l *Ledger) Notes() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.notes)
}

func (l *Ledger) notef(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.notes = append(l.notes, fmt.Sprintf(format, args...))
}

// Receipts returns a function for [vendors.Config.Notify] that records the calls that an integration's simulator accepts.
// No vendor's protocol has the channel, so channelOf derives it from the event's ID.
func (l *Ledger) Receipts(integration string, channelOf func(eventID string) string) func(vendors.Receipt) {
	return func(r vendors.Receipt) {
		if !r.Taken {
			return
		}
		receipt := checker.Receipt{Integration: integration, Channel: channelOf(r.EventID), EventID: r.EventID, DeliveryID: r.ID, At: r.At}
		l.Update(func(h *checker.History) { h.Receipts = append(h.Receipts, receipt) })
	}
}

// Subscription returns a subscription that records what a subscriber sees on a channel, and makes the history expect all
// the channel's events there. Create all subscriptions before the history is checked.
func (l *Ledger) Subscription(subscriber, channel string) wsclient.Subscribe {
	l.Update(func(h *checker.History) {
		if h.Watchers == nil {
			h.Watchers = map[string][]string{}
		}
		h.Watchers[channel] = append(h.Watchers[channel], subscriber)
	})
	return wsclient.Subscribe{
		Channel: channel,
		Publication: func(p wsclient.Publication) {
			s := checker.Sighting{Subscriber: subscriber, Channel: p.Channel, EventID: l.idOf(p.Data), Seq: p.Offset, At: time.Now()}
			l.Update(func(h *checker.History) { h.Sightings = append(h.Sightings, s) })
		},
		Subscribed: func(s wsclient.Subscribed) {
			if !s.Recoverable || s.WasRecovering && !s.Recovered {
				l.notef("%s: %s was not recovered, or is not recoverable: %+v", subscriber, channel, s)
			}
		},
		Lost: func(err error) {
			if !errors.Is(err, wsclient.ErrClosed) {
				l.notef("%s: the subscription to %s has ended: %v", subscriber, channel, err)
			}
		},
	}
}

// Watch connects a subscriber to the channels; see [Ledger.Subscription]. The caller must close the client.
func (l *Ledger) Watch(ctx context.Context, subscriber string, cfg wsclient.Config, channels []string) (*wsclient.Client, error) {
	client, err := cfg.Dial(ctx)
	if err != nil {
		return nil, err
	}
	for _, channel := range channels {
		if err := client.Subscribe(ctx, l.Subscription(subscriber, channel)); err != nil {
			return nil, errors.Join(err, client.Close())
		}
	}
	return client, nil
}

func (l *Ledger) idOf(event []byte) string {
	if l.EventID != nil {
		return l.EventID(event)
	}
	var e struct{ ID string }
	_ = json.Unmarshal(event, &e) // the checker reports an empty ID as an unknown event
	return e.ID
}
