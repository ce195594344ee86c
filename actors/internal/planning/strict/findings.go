package strict

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/base/logops"
	"github.com/wedsync/wedsync/actors/internal/base/times"
	"github.com/wedsync/wedsync/actors/internal/base/waits"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal"
)

const (
	findingsKey = "strict-findings"
	// maxFindings bounds the list, because any client can invent types.
	maxFindings = 200
	// savePause is the shortest time between two saves of one node.
	savePause  = time.Second
	logTimeout = 2 * time.Second
)

// The values of Finding.Reason.
const (
	reasonType  = "type"
	reasonToken = "token"
)

// Finding describes the events of one type that the setting would have kept from changing a wedding. It has no personal data.
type Finding struct {
	Type     string    `json:"type"`
	Reason   string    `json:"reason"`
	Fields   []string  `json:"fields"`
	Sources  []string  `json:"sources"`
	LastSeen time.Time `json:"lastSeen"` // to the minute, so that most events cause no write
}

// Findings is the cluster's list of findings, which is one value in the log. It is safe for concurrent use.
type Findings struct {
	bucket   *journal.Bucket
	declared func(eventType string) bool
	now      func() time.Time
	log      zerolog.Logger
	wake     chan struct{}

	saving sync.Mutex // held while findings are neither in unsaved nor in the log

	mu      sync.Mutex
	unsaved []Finding
}

// merge adds findings to a sorted list, as long as there is room.
func merge(list []Finding, more ...Finding) []Finding {
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	for _, f := range more {
		at, found := slices.BinarySearchFunc(list, f, func(a, b Finding) int {
			return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Reason, b.Reason))
		})
		if !found && len(list) >= maxFindings {
			continue
		}
		if !found {
			list = slices.Insert(list, at, f)
		}
		own := &list[at]
		own.Fields = union(own.Fields, f.Fields)
		own.Sources = union(own.Sources, f.Sources)
		own.LastSeen = times.Later(own.LastSeen, f.LastSeen)
	}
	return list
}

// note adds a finding without waiting for the log.
func (l *Findings) note(f Finding) {
	f.LastSeen = l.now().UTC().Truncate(time.Minute)
	l.enqueue(f)
}

func (l *Findings) enqueue(all ...Finding) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unsaved = merge(l.unsaved, all...)
	waits.Signal(l.wake)
}

func (l *Findings) takeUnsaved() []Finding {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := l.unsaved
	l.unsaved = nil
	return all
}

// Run saves this node's findings until ctx is done.
func (l *Findings) Run(ctx context.Context) error {
	for waits.Await(ctx, l.wake) == nil {
		if err := l.Save(ctx); err != nil {
			l.log.Debug().Err(err).Msg("cannot save the findings for weddings.strict; retrying")
		}
		if !backoff.Sleep(ctx, savePause) {
			break
		}
	}
	return nil
}

// Save adds this node's findings to the log. After an error, they remain for the next call.
func (l *Findings) Save(ctx context.Context) error {
	l.saving.Lock()
	defer l.saving.Unlock()
	unsaved := l.takeUnsaved()
	if len(unsaved) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	_, err := logops.Change(ctx, l.bucket, findingsKey, func(stored journal.Value) ([]byte, error) {
		list, err := decodeFindings(stored)
		if err != nil {
			return nil, err
		}
		data, err := event.Encode(merge(list, unsaved...))
		if bytes.Equal(data, stored.Data) {
			return nil, err
		}
		return data, err
	})
	if err != nil {
		l.enqueue(unsaved...)
	}
	return err
}

// decodeFindings takes the zero Value for an empty list.
func decodeFindings(stored journal.Value) (list []Finding, err error) {
	if stored.Revision != 0 {
		err = event.Decode(stored.Data, &list)
	}
	return list, err
}

// List returns the findings in the order of their types, except those that a declaration has settled. full reports that others may
// have been left out for lack of room.
func (l *Findings) List(ctx context.Context) (list []Finding, full bool, err error) {
	l.saving.Lock()
	defer l.saving.Unlock()
	stored, err := l.bucket.Get(ctx, findingsKey)
	if err != nil && !errors.Is(err, journal.ErrNotFound) {
		return nil, false, err
	}
	if list, err = decodeFindings(stored); err != nil {
		return nil, false, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	list = merge(list, l.unsaved...)
	full = len(list) >= maxFindings
	return slices.DeleteFunc(list, func(f Finding) bool { return f.Reason == reasonType && l.declared(f.Type) }), full, nil
}

// Clear empties the list.
func (l *Findings) Clear(ctx context.Context) error {
	l.saving.Lock()
	defer l.saving.Unlock()
	unsaved := l.takeUnsaved()
	err := l.bucket.Delete(ctx, findingsKey)
	if err != nil {
		l.enqueue(unsaved...)
	}
	return err
}
