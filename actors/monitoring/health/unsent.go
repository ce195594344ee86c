package health

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
)

// Some deliveries fail before any attempt, such as those that cannot be encoded. Routing dead-letters them on any node and
// without the integration's actor, so only the dead letters in the log show them.

const (
	window = 5 * time.Minute // the period of [event.Health.SuccessRate]
	newest = 1000            // the number of dead letters that one update reads at most
)

// DeadLetterLog lists dead letters. *journal.Journal implements it.
type DeadLetterLog interface {
	NewestDead(ctx context.Context) (uint64, error)
	DeadLetters(ctx context.Context, q workqueue.DeadQuery) ([]workqueue.StoredDeadLetter, error)
}

// UnsentTracker remembers the recent failures. The zero UnsentTracker is ready for use, and it is safe for concurrent use.
type UnsentTracker struct {
	mu       sync.Mutex
	read     uint64                     // the sequence of the last dead letter read
	failures map[string][]unsentFailure // by integration, in the order of the log
}

type unsentFailure struct {
	at             time.Time
	reason, detail string
}

// quoted matches a quoted text in an error, and the word that marks it as the name of a field.
var quoted = regexp.MustCompile(`(field )?"(?:[^"\\]|\\.)*"?`)

// withoutValues removes the values that an error quotes from a payload, because health reports must not reveal them.
func withoutValues(detail string) string {
	return quoted.ReplaceAllStringFunc(detail, func(match string) string {
		if match[0] == '"' {
			return `"…"`
		}
		return match
	})
}

// Update reads the new dead letters and forgets the failures that are too old.
func (t *UnsentTracker) Update(ctx context.Context, log DeadLetterLog, now time.Time) error {
	last, err := log.NewestDead(ctx)
	if err != nil {
		return err
	}
	t.mu.Lock()
	after := max(t.read, last-min(last, newest))
	t.mu.Unlock()
	var letters []workqueue.StoredDeadLetter
	if after < last {
		letters, err = log.DeadLetters(ctx, workqueue.DeadQuery{After: after, Limit: newest})
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, stored := range letters {
		if l := stored.Letter; stored.Seq > t.read && isUnsent(l) { // a concurrent update may have read it
			id := l.Delivery.Integration
			collect.Put(&t.failures, id, append(t.failures[id], unsentFailure{l.DiedAt, l.Reason, withoutValues(l.Detail)}))
		}
		t.read = max(t.read, stored.Seq)
	}
	for id, all := range t.failures {
		if t.failures[id] = slices.DeleteFunc(all, func(f unsentFailure) bool { return now.Sub(f.at) > window }); len(t.failures[id]) == 0 {
			delete(t.failures, id)
		}
	}
	return err
}

// isUnsent reports whether a delivery failed because no request could be built for it.
func isUnsent(l *event.DeadLetter) bool {
	return len(l.Attempts) == 0 && slices.Contains([]string{event.ReasonEncode, event.ReasonExpression, event.ReasonPanic}, l.Reason)
}

// AddTo counts an integration's failures in its health. They make a healthy or idle integration degraded.
func (t *UnsentTracker) AddTo(h *event.Health) {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := t.failures[h.Integration]
	if len(all) == 0 {
		return
	}
	last := all[len(all)-1]
	h.Unsent = len(all)
	h.SuccessRate *= float64(h.Attempts) / float64(h.Attempts+h.Unsent)
	why := fmt.Sprintf("%d not sent: %s", h.Unsent, last.detail)
	if h.State != event.Healthy && h.State != event.Idle {
		h.Reason += "; " + why
		return
	}
	h.State, h.Since, h.Reason = event.Degraded, all[0].at, why
	h.LastError, h.LastErrorAt = last.reason, last.at
}
