package wedding

import "github.com/wedsync/wedsync/actors/event"

// Status returns Planned or Cancelled.
func (w *Wedding) Status() string { return w.facts().Status() }

// Location returns the place, followed by the room unless the place includes it.
func (w *Wedding) Location() string { return w.facts().Location() }

// Start returns the wedding's start in its local time, or the zero Moment if it is unknown.
func (w *Wedding) Start() event.Moment { return w.facts().Start() }

// End returns the wedding's end in its local time, or the zero Moment if it is unknown. It follows each move of the start since the
// end was stated.
func (w *Wedding) End() event.Moment { return w.facts().End() }

// Postponed reports whether the wedding has had a date, and now has none.
func (w *Wedding) Postponed() bool { return w.facts().Postponed() }
