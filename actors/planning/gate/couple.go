package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// chooseWedding adds a weddingId to an update that names only a couple with several weddings, and returns its new statement. If the
// update does not identify one of them, it also returns that problem, and the ID is that of the wedding that is to show it.
func (g *Gate) chooseWedding(ev *event.Event, st *facts.Statement) (_ *facts.Statement, problem string) {
	couple := st.Named()[0]
	if couple.Kind != event.CoupleID {
		return st, ""
	}
	all := g.Weddings.Index.OfCouple(couple.ID)
	if len(all) < 2 {
		return st, ""
	}
	all = collect.Filter(all, func(e *wedding.Entry) bool { return e.WeddingID != "" && e.Admits(st.Author) })
	if len(all) == 0 {
		return st, ""
	}
	var payload wedding.Payload
	_ = event.Decode(ev.Payload, &payload) // an accepted payload is an object
	dates, places := cluesIn(ev.Type, payload)
	meant := narrow(all, g.current(narrow(all, all, dates)), places)
	if len(meant) != 1 && st.IsEmpty() {
		return st, ""
	}
	if len(meant) != 1 {
		ids := collect.Map(all, func(e *wedding.Entry) string { return fmt.Sprintf("%q", e.WeddingID) })
		problem = fmt.Sprintf("%s does not say which wedding of couple %q it means; add the weddingId %s", ev.Type, couple.ID, strings.Join(ids, " or "))
	}
	payload["weddingId"], _ = event.Encode(append(meant, all...)[0].WeddingID) // text cannot fail
	ev.Payload, _ = event.Encode(payload)                                      // every value is valid JSON
	if ev.Author == nil {
		ev.Author = st.Author // only an event that names no wedding takes its author from its channel
	}
	return cmp.Or(g.Weddings.Statement(ev), st), problem
}

// A clue reports whether a wedding has a value that an update repeats.
type clue func(*wedding.Entry) bool

// cluesIn returns the clues in an update. The new date of a wedding that moves is none.
// A venue may be new too, so only that of a cancellation counts.
func cluesIn(eventType string, payload wedding.Payload) (dates, places []clue) {
	text := func(field string) (value string) {
		_ = event.Decode(payload[field], &value) // anything but a text says nothing
		return value
	}
	start := text("previousCeremonyTime")
	if start == "" && eventType != event.TypeWeddingDateChanged {
		start = cmp.Or(text("ceremonyTime"), text("weddingDate"))
	}
	if moment, invalid := event.ReadMoment(start); invalid == nil {
		dates = append(dates,
			func(e *wedding.Entry) bool { return e.Day() == facts.DateOf(moment.Text) },
			func(e *wedding.Entry) bool { return facts.ParseMoment(e.Start).Equal(moment.Time) })
	}
	if place := text("venue"); place != "" && facts.IsCancellation(eventType) {
		places = append(places, func(e *wedding.Entry) bool { return e.Place == facts.Hash(place) })
	}
	return dates, places
}

// narrow returns the weddings in left that agree with the clues. It ignores a clue that fits no wedding in all.
func narrow(all, left []*wedding.Entry, clues []clue) []*wedding.Entry {
	for _, fits := range clues {
		if slices.ContainsFunc(all, fits) {
			left = collect.Filter(left, fits)
		}
	}
	return left
}

// current returns the weddings that are neither over nor cancelled, or all of them if there is none.
func (g *Gate) current(all []*wedding.Entry) []*wedding.Entry {
	now := g.Weddings.Now()
	if left := collect.Filter(all, func(e *wedding.Entry) bool { return e.OnOrAfter(now) && !e.Cancelled }); len(left) > 0 {
		return left
	}
	return all
}
