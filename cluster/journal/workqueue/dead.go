package workqueue

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// scanPage is the maximum number of messages that one query returns.
const scanPage = 1000

// DeadStore has the dead letters. It is safe for concurrent use.
type DeadStore struct{ cfg Config }

// NewDeadStore returns the dead letters of an open log.
func NewDeadStore(cfg Config) *DeadStore { return &DeadStore{cfg} }

// DeadQuery selects dead letters.
type DeadQuery struct {
	Integration string // "" selects all integrations
	Unknown     bool   // select the integration's dead letters with event.ReasonUnknownName in place of its others
	After       uint64 // return only sequences above this one
	Limit       int    // default 100, at most 1000
}

// StoredDeadLetter is a dead letter in the log.
type StoredDeadLetter struct {
	Seq    uint64
	Letter *event.DeadLetter
}

// AddDeadLetter stores a dead letter and returns when it is durable. Dead letters with the same delivery id and
// replay count are deduplicated for ten minutes.
func (ds *DeadStore) AddDeadLetter(ctx context.Context, l *event.DeadLetter) error {
	if err := event.CheckID(l.Delivery.Integration); err != nil {
		return fmt.Errorf("dead-lettering %s: integration: %w", l.Delivery.ID, err)
	}
	data, err := layout.Encode(l)
	if err != nil {
		return err
	}
	if err := ds.cfg.Disk.Check(datadir.FinishWork); err != nil {
		return fmt.Errorf("dead-lettering %s: %w", l.Delivery.ID, err)
	}
	id := l.Delivery.ID + ":" + strconv.Itoa(l.Delivery.Replay)
	_, err = ds.cfg.Syncer.WriteAfterEvents(ctx, layout.Dead, l.Delivery.EventSeq, func() (uint64, error) {
		at, err := ds.cfg.Conns.Writer.Publish(ctx, deadSubject(l.Delivery.Integration, l.HasUnknownName()), id, data)
		return at.Seq, err
	})
	return ds.cfg.Jet.Fail("dead-lettering "+l.Delivery.ID, layout.WithFullPart(layout.Dead, err))
}

func deadSubject(integration string, unknown bool) string {
	if unknown {
		return layout.DeadSubject(integration) + layout.UnknownSuffix
	}
	return layout.DeadSubject(integration)
}

// DeadLetters returns dead letters, oldest first.
func (ds *DeadStore) DeadLetters(ctx context.Context, q DeadQuery) ([]StoredDeadLetter, error) {
	subject := "dead.*"
	if q.Integration != "" {
		if err := event.CheckID(q.Integration); err != nil {
			return nil, err
		}
		subject = deadSubject(q.Integration, q.Unknown)
	}
	if q.Limit <= 0 {
		q.Limit = 100
	}
	q.Limit = min(q.Limit, scanPage)
	var letters []StoredDeadLetter
	for {
		last := q.After
		err := ds.cfg.Jet.ScanLeader(ctx, layout.Dead, subject, q.After, q.Limit, func(m *jetstream.RawStreamMsg) {
			last = m.Sequence
			l, err := layout.DecodeLetter(m.Data)
			if err != nil {
				ds.cfg.Jet.Undecodable(layout.Dead, m.Sequence, m.Subject, err)
				return
			}
			letters = append(letters, StoredDeadLetter{m.Sequence, l})
		})
		if err != nil {
			return nil, ds.cfg.Jet.Fail("reading dead letters", err)
		}
		if len(letters) > 0 || last == q.After {
			return letters, nil
		}
		q.After = last
	}
}

// DeadCounts returns the number of dead letters of each integration that has any, except for webhooks with unknown names.
func (ds *DeadStore) DeadCounts(ctx context.Context) (map[string]uint64, error) {
	info, err := ds.cfg.Jet.Info(ctx, layout.Dead, jetstream.WithSubjectFilter(layout.DeadSubject("*")))
	if err != nil {
		return nil, ds.cfg.Jet.Fail("counting the dead letters", err)
	}
	counts := make(map[string]uint64, len(info.State.Subjects))
	for subject, n := range info.State.Subjects {
		if !strings.HasSuffix(subject, layout.UnknownSuffix) {
			counts[strings.TrimPrefix(subject, layout.DeadSubject(""))] = n
		}
	}
	return counts, nil
}

// NewestDead returns the sequence of the newest dead letter, or 0 if there is none.
func (ds *DeadStore) NewestDead(ctx context.Context) (uint64, error) {
	seq, err := ds.cfg.Jet.Newest(ctx, layout.Dead, "dead.*")
	return seq, ds.cfg.Jet.Fail("reading dead letters", err)
}

// DeadLetter returns the dead letter with that sequence, or ErrNotFound.
func (ds *DeadStore) DeadLetter(ctx context.Context, seq uint64) (*StoredDeadLetter, error) {
	m, err := jsclient.Message{}, stream.ErrNotFound
	if seq > 0 { // ask the leader, because a lagging replica may still have a dead letter that was replayed
		m, err = ds.cfg.Jet.GetFromLeader(ctx, layout.Dead, jsclient.At(seq))
	}
	if err != nil {
		return nil, ds.cfg.Jet.Fail(fmt.Sprintf("reading dead letter %d", seq), err)
	}
	l, err := layout.DecodeLetter(m.Data)
	if err != nil {
		ds.cfg.Jet.Undecodable(layout.Dead, seq, m.Subject, err)
		return nil, fmt.Errorf("dead letter %d cannot be read: %w", seq, err)
	}
	return &StoredDeadLetter{seq, l}, nil
}

// RemoveDeadLetter removes a dead letter. Removing one that does not exist is not an error.
func (ds *DeadStore) RemoveDeadLetter(ctx context.Context, seq uint64) error {
	return ds.cfg.Space.Remove(ctx, layout.Dead, seq)
}
