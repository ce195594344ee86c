// Package loop detects a product whose webhook handler writes its own changes of a wedding back, so that each causes another.
// Nothing links such a write to the webhook that caused it, so a loop is recognized by its pattern. The package has only plain values.
package loop

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
)

// Author is the author of the deliveries that a loop causes. They get their own pace and their own share of each budget.
const Author = "loop"

const (
	// window is how long a change counts, and how long a loop lasts after its last change.
	window = 5 * time.Minute

	// Values that go round are a loop after cycleChanges changes, of which cycleRepeats repeat an earlier one.
	cycleChanges = 6
	cycleRepeats = 3

	// Values that never repeat, as with a wrong time zone, are a loop after driftChanges changes within driftWindow.
	driftChanges = 20
	driftWindow  = time.Minute

	marksKept = 48
)

// Change is an event of the product that a webhook returns to the product.
type Change struct {
	Seq     uint64    `json:"seq"`
	At      time.Time `json:"at"`
	Channel string    `json:"channel"`
	Facts   []string  `json:"facts"`             // the names of what it states
	Payload string    `json:"payload"`           // a hash
	Message bool      `json:"message,omitempty"` // it does not report a state, so many different ones are normal
}

// mark is the stored form of a Change.
type mark struct {
	Seq     uint64 `json:"s"`
	At      int64  `json:"t"` // in Unix seconds
	Series  string `json:"k"` // a hash of the channel and the facts
	Payload string `json:"p"`
}

// Detector holds one wedding's latest changes. The zero value has seen none.
type Detector struct {
	Marks []mark           `json:"marks,omitempty"` // oldest first
	Ends  map[string]int64 `json:"ends,omitempty"`  // by fact, when its loop is over, in Unix seconds
}

// Add counts a change. It may be repeated.
func (d *Detector) Add(c Change) {
	now := c.At.Unix()
	added := mark{Seq: c.Seq, At: now, Series: shorthash.Of(c.Channel+" "+strings.Join(c.Facts, " "), 4), Payload: c.Payload}
	if slices.Contains(d.Marks, added) {
		return
	}
	maps.DeleteFunc(d.Ends, func(_ string, end int64) bool { return end <= now })
	d.Marks = append(since(d.Marks, c.At.Add(-window)), added)
	d.Marks = d.Marks[max(len(d.Marks)-marksKept, 0):]

	series := collect.Filter(d.Marks, func(m mark) bool { return m.Series == added.Series })
	drifts := !c.Message && len(since(series, c.At.Add(-driftWindow))) >= driftChanges
	if !drifts && !cycles(series) {
		return
	}
	end := c.At.Add(window).Truncate(time.Minute).Unix() // each new value costs a write of the weddings' index
	for _, name := range c.Facts {
		collect.Put(&d.Ends, name, max(end, d.Ends[name]))
	}
}

func since(marks []mark, at time.Time) []mark {
	return collect.Filter(marks, func(m mark) bool { return m.At > at.Unix() })
}

func cycles(series []mark) bool {
	payloads := map[string]bool{}
	for _, m := range series {
		payloads[m.Payload] = true
	}
	return len(series) >= cycleChanges && len(series)-len(payloads) >= cycleRepeats
}

// Facts returns the names of the facts that are in a loop, in any order.
func (d *Detector) Facts(now time.Time) (names []string) {
	for name, end := range d.Ends {
		if end > now.Unix() {
			names = append(names, name)
		}
	}
	return names
}

// End returns when the last loop is over, in Unix seconds, or 0 if there has been none.
func (d *Detector) End() (last int64) {
	for _, end := range d.Ends {
		last = max(last, end)
	}
	return last
}
