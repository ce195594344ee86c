package livelist

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"
)

// maxRows limits the weddings in a live list; if exceeded: the list has "more: true". The largest page of the HTTP API has as many.
const maxRows = 1000

// Update is a change of a list. It is immutable.
type Update struct {
	Reset   bool              `json:"reset,omitempty"`   // Items is the whole list
	Items   []json.RawMessage `json:"items"`             // the new and changed rows, each a present.Listed
	Removed []string          `json:"removed,omitempty"` // IDs
	More    bool              `json:"more,omitempty"`    // the list has no room for further weddings that match
}

// Subscription is one subscriber's interest in a list.
type Subscription struct {
	updater *Updater
	query   Query

	mu   sync.Mutex
	send func(*Update) // nil once it is closed
}

// Close ends the subscription. No update is sent after it has returned.
func (s *Subscription) Close() {
	s.mu.Lock()
	s.send = nil
	s.mu.Unlock()
	s.updater.inbox.add(func(n *notes) { n.subscriptions.add(s) })
}

func (s *Subscription) closed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.send == nil
}

func (s *Subscription) deliver(u *Update) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.send != nil {
		s.send(u)
	}
}

// list is the result of a query, and its subscribers.
type list struct {
	query       Query
	subscribers map[*Subscription]bool // true once it has got the whole list
	queried     bool
	rows        []*row // in order; one beyond maxRows shows that there are more

	sent     map[string]json.RawMessage // by ID; nil until the list is first complete
	sentMore bool
}

// flush brings the subscribers up to date. A new one waits until no row is pending.
func (l *list) flush() {
	complete := l.queried && !slices.ContainsFunc(l.rows, (*row).pending)
	if l.sent == nil && !complete {
		return
	}
	whole, change := l.advance()
	for s, started := range l.subscribers {
		switch {
		case started && change != nil:
			s.deliver(change)
		case !started && complete:
			l.subscribers[s] = true
			s.deliver(whole)
		}
	}
}

// advance returns the current list, and how it differs from the previous call's. change is nil if it does not.
func (l *list) advance() (whole, change *Update) {
	more := len(l.rows) > maxRows
	whole = &Update{Reset: true, Items: []json.RawMessage{}, More: more}
	change = &Update{Items: []json.RawMessage{}, More: more}
	current := make(map[string]json.RawMessage, len(l.rows))
	for _, r := range l.rows[:min(len(l.rows), maxRows)] {
		item := r.itemFor(l.query)
		if item == nil || current[r.stored.ID] != nil { // an ID can be passing from one wedding to another
			continue
		}
		current[r.stored.ID] = item
		whole.Items = append(whole.Items, item)
		if !bytes.Equal(item, l.sent[r.stored.ID]) {
			change.Items = append(change.Items, item)
		}
	}
	for id := range l.sent {
		if current[id] == nil {
			change.Removed = append(change.Removed, id)
		}
	}
	slices.Sort(change.Removed)
	if len(change.Items) == 0 && len(change.Removed) == 0 && more == l.sentMore {
		change = nil
	}
	l.sent, l.sentMore = current, more
	return whole, change
}
