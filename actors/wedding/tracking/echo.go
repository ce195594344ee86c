package tracking

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// Echo is a value that may have been written to a system, which may report it as a change.
type Echo struct {
	Fact    string    `json:"fact"`
	Value   string    `json:"value"`
	At      time.Time `json:"at"`
	Certain bool      `json:"certain,omitempty"` // it will still arrive, because the write has changed a booking
	Arrived bool      `json:"arrived,omitempty"`
}

// No vendor says who has made a change. While an echo is awaited, the system's user therefore cannot return to its value.
const (
	echoWindow        = 15 * time.Minute // for an echo that may never be sent
	certainEchoWindow = 24 * time.Hour   // covers the vendor's retries of a webhook
	echoesKept        = 32
)

func (e Echo) expired(now time.Time) bool {
	if e.Certain {
		return now.Sub(e.At) > certainEchoWindow
	}
	return now.Sub(e.At) > echoWindow
}

func (s *RecordState) forgetEchoes(now time.Time) {
	s.Echoes = slices.DeleteFunc(s.Echoes, func(e Echo) bool { return e.expired(now) })
}

// ExpectEcho notes that a value may have been written.
func (s *RecordState) ExpectEcho(fact, value string, now time.Time) {
	s.addEcho(Echo{Fact: fact, Value: value, At: now.UTC()})
}

func (s *RecordState) addEcho(e Echo) {
	s.forgetEchoes(e.At)
	s.Echoes = append(s.Echoes[max(len(s.Echoes)+1-echoesKept, 0):], e)
}

// inheritEchoes adds the echoes and the reads that an absorbed wedding awaits.
func (s *RecordState) inheritEchoes(other *RecordState) {
	for _, w := range other.Webhooks {
		s.AddWebhook(w.Event, w.Facts, w.Since)
	}
	all := slices.Concat(other.Echoes, s.Echoes)
	s.Echoes = all[max(len(all)-echoesKept, 0):]
}

// AwaitsEcho reports whether the echo of a value has yet to arrive.
func (s *RecordState) AwaitsEcho(fact, value string, now time.Time) bool {
	return slices.ContainsFunc(s.Echoes, func(e Echo) bool {
		matches := e.Fact == fact && e.Value == value
		return matches && !e.Arrived && !e.expired(now)
	})
}

// lastWroteOther reports whether the last write of a fact had another value. A late echo sets Delivered back, so that cannot say.
func (s *RecordState) lastWroteOther(fact, value string) bool {
	for _, e := range slices.Backward(s.Echoes) {
		if e.Fact == fact {
			return e.Value != value
		}
	}
	return false
}

// TakeEcho reports whether a value from the system is the echo of a write. It remains one until the system reports another value.
func (s *RecordState) TakeEcho(fact, value string, now time.Time) bool {
	s.forgetEchoes(now)
	s.Echoes = slices.DeleteFunc(s.Echoes, func(e Echo) bool { return e.Fact == fact && e.Arrived && e.Value != value })
	found := false
	for i := range s.Echoes {
		if e := &s.Echoes[i]; e.Fact == fact && e.Value == value {
			e.Arrived = e.Arrived || !found
			e.Certain = false // the echo may belong to any write of the value
			found = true
		}
	}
	return found
}

// NoteStated notes a change that the system's user has made. The echoes of the writes before it can no longer follow.
func (s *RecordState) NoteStated(fact, value string, at time.Time) {
	s.Echoes = slices.DeleteFunc(s.Echoes, func(e Echo) bool { return e.Fact == fact && !e.At.Truncate(time.Second).After(at) })
	collect.Put(&s.Stated, fact, value)
}

// expectEchoes notes the values that any attempt of a delivery may have written. Call it before they are noted as delivered.
func (r *Recipient) expectEchoes(c event.Content, w *Written, history facts.History, now time.Time) {
	for _, f := range w.Facts {
		reason := w.Omitted[f.Name]
		if reason == record.ReasonNoField && f.Value != "" {
			continue
		}
		for _, value := range r.interimValues(f, c, history) {
			if reason != record.ReasonOwnHours {
				r.Record.ExpectEcho(f.Name, facts.ValueID(f.Name, value), now)
			} else if facts.IsStart(f.Name) {
				r.Record.ExpectEcho(facts.Date, facts.DateOf(value), now)
			}
		}
		if reason == "" {
			r.expectChange(f, w, now)
		}
	}
	if w.Compared != nil && (w.Retry || !w.Untouched[facts.Start]) {
		r.Record.ExpectEcho(facts.Date, facts.DateOf(w.Compared.Times[facts.Start]), now)
	}
	r.Record.Version = w.Version
}

// expectChange expects the echo of a written value if that is new to the system.
func (r *Recipient) expectChange(f event.Fact, w *Written, now time.Time) {
	id, untouched := facts.ValueID(f.Name, f.Value), w.Untouched[f.Name]
	delivered, known := r.Delivered[f.Name]
	stated, ok := r.Record.Stated[f.Name]
	same := facts.Same(f.Name, delivered.Value, f.Value) && !r.Record.lastWroteOther(f.Name, id)
	editedSince := ok && stated != id
	enteredByUser := stated == id || !known && !w.Retry
	switch {
	case same && (untouched || !editedSince):
	case untouched && enteredByUser:
	default:
		r.Record.addEcho(Echo{Fact: f.Name, Value: id, At: now.UTC(), Certain: w.Compared != nil && !untouched})
		delete(r.Record.Stated, f.Name)
	}
}

// interimValues returns the values that a fact had between the system's last write and f. An attempt without a response may have
// written any of them.
func (r *Recipient) interimValues(f event.Fact, c event.Content, history facts.History) (values []string) {
	delivered, known := r.Delivered[f.Name]
	for _, change := range slices.Backward(history) {
		if change.Fact != f.Name || change.Stamp.After(f.Stamp) {
			continue
		}
		if change.Version <= r.Record.Version || known && !change.Stamp.After(delivered.Stamp) {
			break
		}
		values = append(values, change.Value)
		if !known && !change.Stamp.After(facts.NewestStamp(c)) {
			break
		}
	}
	if len(values) == 0 {
		return nil
	}
	slices.Reverse(values)
	return values[:len(values)-1] // the last is f's own
}
