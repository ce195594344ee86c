package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// deliveredValue is a value that a person or a system has.
type deliveredValue struct {
	label, value string
	outdated     bool
	now          string // the current value, if the delivered one is outdated
	edited       bool   // the value was entered in the system
}

// delivered returns the main values that a row has, and every value that it lacks. A person who has answered knows the
// current values, even if no message has arrived.
func (x *weddingView) delivered(r *messaging.Row) (all []deliveredValue) {
	names := []string{facts.Start, facts.Place}
	for _, fact := range r.Missing {
		if fact != facts.Date && !slices.Contains(names, fact) {
			names = append(names, fact)
		}
	}
	if x.Status == facts.Cancelled && !slices.Contains(names, facts.Status) {
		names = append(names, facts.Status)
	}
	if len(r.Delivered) == 0 && r.Answer == nil && r.State != tracking.Delivered { // a row holds no value of a cleared fact
		return nil
	}
	for _, fact := range names {
		value, now := r.Delivered[fact], x.current(fact)
		if fact == facts.Start {
			value = cmp.Or(value, r.Delivered[facts.Date])
		}
		if r.Answer != nil {
			value = now
		}
		h := deliveredValue{label: x.label(fact), value: x.value(fact, value, x.Start), now: cmp.Or(x.value(fact, now, value), strings.ToLower(x.cleared(fact)))}
		if value == "" && x.cleared(fact) != "" && !slices.Contains(r.Missing, fact) {
			h.value = h.now
		}
		differs := value != "" && now != "" && !facts.Same(fact, value, now)
		h.outdated, h.edited = slices.Contains(r.Missing, fact) || differs, r.Reason == record.ReasonEdited
		if h.outdated || value != "" || h.value != "" {
			all = append(all, h)
		}
	}
	return all
}

// outdated returns the values that a row lacks.
func (x *weddingView) outdated(r *messaging.Row) []deliveredValue {
	return slices.DeleteFunc(x.delivered(r), func(h deliveredValue) bool { return !h.outdated })
}
