package erasure

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// An erased event or delivery may also have had a change that its recipients still need, such as a new time beside a guest's address.

// losses collects what an erasure removes, by the key of each wedding that it concerns. It is not safe for concurrent use.
type losses struct {
	weddings *keeper.Service
	byKey    map[string]tracking.Erased
}

func (s *Service) newLosses() *losses {
	return &losses{weddings: s.Privacy.Weddings, byKey: map[string]tracking.Erased{}}
}

// noteDelivery receives a pending delivery that is about to be erased.
func (l *losses) noteDelivery(d *event.Delivery) {
	for _, c := range d.Contents {
		e := l.byKey[c.Wedding]
		e.Deliveries = append(e.Deliveries, tracking.ErasedDelivery{To: l.weddings.Addresses(d), Content: c})
		l.byKey[c.Wedding] = e
	}
}

// noteEvent receives an event that is about to be erased. Its deliveries may be only in memory.
func (l *losses) noteEvent(ev *event.Event) {
	for _, name := range l.weddings.Registry.Owners.WeddingNames(ev) {
		if entry := l.weddings.Index.Lookup(name.String()); entry != nil {
			e := l.byKey[entry.Key]
			e.Events = collect.AppendNew(e.Events, ev.Seq)
			l.byKey[entry.Key] = e
		}
	}
}

// report makes the remaining weddings send the lost changes again. One failure does not stop the others.
func (l *losses) report(ctx context.Context) error {
	var failure error
	for key, e := range l.byKey {
		if l.weddings.Index.At(key) == nil { // it has been erased too
			continue
		}
		_, err := l.weddings.Do(ctx, key, &keeper.ForgetErased{Erased: e})
		if err != nil && !errors.As(err, new(*keeper.UndecodableError)) {
			failure = fmt.Errorf("send the changes of the erased deliveries again: %w", err)
		}
	}
	return failure
}
