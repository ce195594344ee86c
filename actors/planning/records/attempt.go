// Package records connects the systems that keep a record of each wedding (see [contract.RecordWriter]) to the stored weddings. It gives
// each attempt the current wedding, and removes the echoes of those attempts from webhooks. It starts no goroutines.
package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Service serves all such systems. Its methods may be called concurrently.
type Service struct {
	*keeper.Service
	// Persist repeats a request to the log until it succeeds or ctx is done.
	Persist func(ctx context.Context, what string, request func(context.Context) error) error
}

// Attempt is a connection for one attempt, which writes a delivery's wedding as it is now.
type Attempt struct {
	contract.RecordWriter
	wedding *record.Wedding // nil if the event is sent as it is
	written *tracking.Written
	system  recordsync.System // set together with written
	err     error

	last  *LastWrites
	id    recordID // set by Call
	write write    // likewise, if later writes may be compared with it
}

// Prepare reads the wedding for an attempt. It returns nil if the delivery needs none. last belongs to conn.
func (s *Service) Prepare(ctx context.Context, conn contract.Connection, last *LastWrites, d *event.Delivery, retry bool) *Attempt {
	writer, ok := conn.(contract.RecordWriter)
	if !ok || writer.Format() == nil {
		return nil
	}
	if d.WeddingID == "" || origin.KindOf(d) == origin.KindProfile {
		return nil
	}
	entry, ok := s.Registry.Lookup(d.Integration)
	if !ok {
		return &Attempt{RecordWriter: writer, err: errors.New("the integration has been deleted")}
	}
	p := preparation{Service: s, in: &entry.Integration, delivery: d, retry: retry, attempt: &Attempt{RecordWriter: writer, last: last}}
	p.attempt.err = s.patiently(ctx, "reading a wedding for its record", p.run)
	return p.attempt
}

// patiently repeats a request while the log is unavailable.
func (s *Service) patiently(ctx context.Context, what string, request func(context.Context) error) (err error) {
	stopped := s.Persist(ctx, what, func(ctx context.Context) error {
		if err = request(ctx); errors.Is(err, stream.ErrUnavailable) {
			return err
		}
		return nil
	})
	return cmp.Or(err, stopped)
}

// Values returns a text that is equal for attempts with the same status and facts, or "" if the event is sent as it is.
func (a *Attempt) Values() string {
	if a.wedding == nil {
		return ""
	}
	return fmt.Sprintf("%v %q", a.wedding.Status, a.wedding.Values)
}

// Call builds the request that writes the wedding. It returns an error with event.ReasonSuperseded if that equals the last one.
func (a *Attempt) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	switch {
	case errors.Is(a.err, record.ErrNotLinked):
		return nil, &origin.RefusalError{Reason: record.ReasonNotLinked, Detail: a.err.Error()}
	case a.err != nil:
		return nil, a.err
	case a.wedding == nil:
		a.last.forgetAll() // the event may reach the record of any wedding
		return a.RecordWriter.Call(d, now)
	}
	call, err := a.CallFor(d, a.wedding, now)
	if err != nil {
		return nil, err
	}
	return call, a.skipRepeat(d, call)
}

// Exchange performs the result of Call.
func (a *Attempt) Exchange(ctx context.Context, call *event.Call, now time.Time, do contract.Doer) *event.Answer {
	if exchanger, ok := a.RecordWriter.(contract.RecordExchanger); ok && a.wedding != nil {
		return exchanger.ExchangeFor(ctx, call, a.wedding, now, do)
	}
	return contract.Exchange(ctx, a.RecordWriter, call, now, do)
}

// Written returns what the attempt has written, or nil if that is what its delivery states.
func (a *Attempt) Written() *tracking.Written {
	if a.written == nil {
		return nil
	}
	a.written.Omitted, a.written.Untouched = a.wedding.Omitted, a.wedding.Untouched
	a.written.Record, a.written.Found = a.wedding.Record, a.wedding.Found
	for _, f := range a.written.Facts {
		sent := facts.CompactValue(f.Name, a.wedding.Values[f.Name])
		if a.wedding.Rewritten[f.Name] && !facts.Same(f.Name, sent, f.Value) {
			collect.Put(&a.written.Mapped, f.Name, facts.ValueID(f.Name, sent))
		}
	}
	if reason := a.written.Omitted[facts.Start]; reason != "" { // the wedding may have only a date
		a.written.Omitted[facts.Date] = reason
	}
	return a.written
}
