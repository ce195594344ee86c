package wedding

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Two records are twins if a supplier would take them for the same wedding. If one of them sends her away, she may stay away from
// the other too. Only the planner knows which is right, so the other sends no message, and flags her row instead.

// twinSpan is how far apart the dates of twins can be. A duplicate often has the wrong day.
const twinSpan = 7 * 24 * time.Hour

// conjunctions join the names of a couple. It is read-only.
var conjunctions = []string{"and", "und", "et", "y", "e"}

// TwinKey is equal for the weddings that have the same agency and the same names in any order. It is empty for one that cannot
// have a twin.
func (e *Entry) TwinKey() string {
	names := strings.FieldsFunc(Fold(e.Couple), func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) })
	names = slices.DeleteFunc(names, func(word string) bool { return slices.Contains(conjunctions, word) })
	if len(names) == 0 || e.Private != "" {
		return ""
	}
	slices.Sort(names)
	return e.Agency + "/" + strings.Join(names, " ")
}

// IsTwin reports whether another wedding may be the same one, entered twice.
func (e *Entry) IsTwin(other *Entry) bool {
	if e.Key == other.Key || !e.near(other) {
		return false
	}
	key := e.TwinKey()
	return key != "" && key == other.TwinKey()
}

// near reports whether the dates of two weddings allow them to be twins. A postponed wedding counts with its former dates.
func (e *Entry) near(other *Entry) bool {
	span := twinSpan
	if e.WeddingID != "" && other.WeddingID != "" { // the product tells a couple's celebrations apart
		span = 0
	}
	own, theirs := e.knownDays(), other.knownDays()
	for _, day := range own {
		if slices.ContainsFunc(theirs, func(text string) bool { return moment(text).Sub(moment(day).Time).Abs() <= span }) {
			return true
		}
	}
	return span > 0 && (len(own) == 0 || len(theirs) == 0)
}

func (e *Entry) knownDays() []string {
	if e.Start == "" {
		return e.Former
	}
	return []string{e.Day()}
}

// sentAway returns the value of [Entry.SentAway].
func (w *Wedding) sentAway() (times map[string]time.Time) {
	postponed := w.Postponed()
	calledOff := postponed || w.Status() == Cancelled
	for _, p := range w.Participants {
		if !calledOff && p.Removed.IsZero() && len(p.Bookings) == 0 { // the usual case
			continue
		}
		key := p.PersonKey()
		for _, r := range w.reaching(p) {
			lostDate := postponed && newestHeld([]*Recipient{r}, FactStart).Value == ""
			away := r.Personal && (lostDate || r.released(p))
			if away && r.DeliveredAt.After(times[key]) {
				collect.Put(&times, key, r.DeliveredAt)
			}
		}
	}
	return times
}

// twinFinder is implemented by a Directory that knows the other weddings.
type twinFinder interface {
	// MisleadingTwins returns the twins that have sent anybody away.
	MisleadingTwins(w *Wedding) []*Entry
}

// flagMisled flags the rows of the participants who are needed, but whom a twin has sent away.
func (w *Wedding) flagMisled(dir Directory, rows []Row) {
	finder, ok := dir.(twinFinder)
	if !ok {
		return
	}
	for _, twin := range finder.MisleadingTwins(w) {
		for i := range rows {
			row := &rows[i]
			if row.Kind != KindParticipant || row.Decline != nil {
				continue
			}
			if twin.SentAway[row.Person].After(w.assuredAt(row.Person)) && w.Brief(row.Person).Need == Needed {
				row.Twin, row.NeedsAttention = twin.ID, true
			}
		}
	}
}

// assuredAt returns when a participant last joined, answered, or heard from the planner herself.
func (w *Wedding) assuredAt(key string) time.Time {
	var times []time.Time
	for _, p := range w.ParticipantsOf(key) {
		times = append(times, p.Joined, p.Told)
	}
	if p := w.People[key]; p != nil && p.Answer != nil {
		times = append(times, p.Answer.At)
	}
	return slices.MaxFunc(times, time.Time.Compare)
}

// twinFinding returns the finding for a row with a Twin.
func twinFinding(row *Row) Finding {
	return Finding{
		Kind:   FindingTwin,
		Detail: "Was told not to come to another wedding of this couple, and may stay away from this one too.",
		Remedy: callAndNote(row) + " If the other is a duplicate, merge it instead.",
	}.about(row)
}
