package gate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Types knows the event types that the product has declared.
type Types interface {
	// Declared reports whether the product has declared a type.
	Declared(eventType string) bool
	// StatesFacts reports whether it has declared that the type states facts.
	StatesFacts(eventType string) bool
}

// Gate checks the events that a node accepts. It is safe for concurrent use.
type Gate struct {
	Weddings *keeper.Service
	Types    Types
}

// Mark notes in an event whether its type states facts. viewer is the Author of a client's event about a wedding.
func (g *Gate) Mark(ev *event.Event, viewer map[string]string) {
	if !facts.IsUpdate(ev.Type) && ev.Source != event.SystemSource && g.Types.StatesFacts(ev.Type) {
		ev.Intent = new(ev.OwnIntent())
		ev.Intent.Declared = true
	}
	if ev.Author == nil && viewer != nil && g.Weddings.Statement(ev) != nil { // only a mapping or the index finds the wedding
		ev.Author = viewer
	}
}

// Check decides about the copies of a marked event, and may amend them. It returns an *event.RefusalError if they must not be stored,
// which it never does unless they are refusable. The warning says what an accepted event leaves unchanged. batch has the events that
// will be stored just before it.
func (g *Gate) Check(ctx context.Context, copies, batch []*event.Event, refusable bool) (warning string, err error) {
	if !facts.StatesFacts(copies[0]) && g.meantUpdate(copies[0].Type) == "" {
		return "", nil
	}
	var last *verdict
	for _, ev := range copies {
		st := g.Weddings.Statement(ev)
		if st == nil {
			continue
		}
		st, unclear := g.chooseWedding(ev, st)
		if unclear != "" && refusable {
			return "", &event.RefusalError{Reason: unclear}
		}
		if last == nil || !last.covers(st) {
			last = g.judge(ctx, ev, st, batch)
		}
		problems := g.addressProblems(ev, st)
		if unclear != "" {
			problems = map[string]string{wedding.SubjectEvent: unclear}
		}
		if err := last.apply(ev, st, problems, refusable); err != nil {
			return "", err
		}
		warning = last.warning
	}
	if last == nil && refusable {
		return "", g.checkChannels(copies)
	}
	return warning, nil
}

// checkChannels refuses an update that names no wedding, if it is on a couple's channel in which either of two segments may be the ID.
func (g *Gate) checkChannels(copies []*event.Event) error {
	for _, ev := range copies {
		ids := event.CoupleSegments(ev.Channel)
		if len(ids) > 1 && !g.Weddings.Registry.Owners.IsShared(ev.Channel) {
			return &event.RefusalError{Reason: fmt.Sprintf(
				"the ID in %s may be %s or %s; add the %[4]sId to the payload, or capture it as {%[4]sId} in a mapping",
				ev.Channel, ids[0], ids[1], event.KindOfChannel(ev.Channel))}
		}
	}
	return nil
}

// meantUpdate returns the built-in update of which an undeclared type is a near miss, or "".
func (g *Gate) meantUpdate(eventType string) string {
	if meant := facts.MeantUpdate(eventType); meant != "" && !g.Types.Declared(eventType) {
		return meant
	}
	return ""
}

// addressProblems returns the problems of an event that leaves open which wedding or booking it means.
func (g *Gate) addressProblems(ev *event.Event, st *facts.Statement) map[string]string {
	names := st.Named()
	couple := names[len(names)-1]
	own, onCouplesChannel := strings.CutPrefix(ev.Channel, "couple:updates:")
	if onCouplesChannel && own != names[0].ID && g.isOtherCouple(own, couple) {
		return map[string]string{wedding.SubjectEvent: fmt.Sprintf(
			"coupleId is %q, but %s is another couple's channel; correct one of them", couple.ID, ev.Channel)}
	}
	if len(names) > 1 && g.areStrangers(names[0], couple) {
		return map[string]string{wedding.SubjectEvent: fmt.Sprintf(
			"the wedding %q belongs to another couple than %q, who have a wedding of their own; correct one of the IDs", names[0].ID, couple.ID)}
	}
	anonymous := facts.StatedBooking(st) == facts.BookingPrefix && ev.Copies <= 1
	if anonymous && (ev.Type == event.TypeBookingCancelled || strings.HasPrefix(ev.Channel, "supplier:")) {
		return map[string]string{wedding.SubjectEvent: ev.Type + " does not say whose booking it is; add the supplierId to the payload"}
	}
	return nil
}

// isOtherCouple reports whether the ID in a couple's channel belongs to neither the named couple nor their wedding.
func (g *Gate) isOtherCouple(id string, couple event.WeddingName) bool {
	if couple.Kind != event.CoupleID || id == couple.ID {
		return false
	}
	entry := g.Weddings.Index.Lookup(facts.CoupleName(id).String())
	return entry != nil && !entry.Admits(facts.Owner{"coupleId": couple.ID}) && !entry.Named(couple.ID)
}

// areStrangers reports whether a wedding has a couple, and the named couple have another wedding. Linking the two would give each
// couple the other's data.
func (g *Gate) areStrangers(name, couple event.WeddingName) bool {
	if name.Kind != event.WeddingID || couple.Kind != event.CoupleID {
		return false
	}
	named := g.Weddings.Index.Lookup(name.String())
	if named == nil || len(named.CoupleIDs) == 0 || slices.Contains(named.CoupleIDs, couple.ID) {
		return false
	}
	theirs := g.Weddings.Index.Lookup(couple.String())
	return theirs != nil && theirs.WeddingID != "" && slices.Contains(theirs.CoupleIDs, couple.ID)
}

// verdict is what the gate has found out about one event and one wedding.
type verdict struct {
	statement *facts.Statement
	wedding   *wedding.Wedding // empty if it is new, or has not been read

	forbidden error             // its author may not make the update
	problems  map[string]string // by fact
	payload   []byte            // set if it has been completed
	warning   string
}

// covers reports whether the verdict also holds for the statement of another copy.
func (v *verdict) covers(st *facts.Statement) bool {
	return slices.Equal(v.statement.Names, st.Names) && maps.Equal(v.statement.Author, st.Author)
}

// intervenes reports whether the verdict refuses or amends its event.
func (v *verdict) intervenes() bool {
	return v.forbidden != nil || len(v.problems) > 0 || v.payload != nil
}

// apply carries out the verdict for one copy, which may have problems of its own.
func (v *verdict) apply(ev *event.Event, st *facts.Statement, own map[string]string, refusable bool) error {
	if v.forbidden != nil && refusable {
		return v.forbidden
	}
	if v.forbidden != nil && !v.wedding.Admits(st.Author) { // the values go into its author's private copy
		return nil
	}
	problems := map[string]string{}
	maps.Copy(problems, v.problems)
	maps.Copy(problems, own)
	if v.forbidden != nil && facts.StatedBooking(st) != "" {
		problems[wedding.SubjectEvent] = v.forbidden.Error()
	}
	if len(problems) > 0 && refusable {
		return &event.RefusalError{Reason: strings.Join(slices.Sorted(maps.Values(problems)), ". ")}
	}
	if v.payload != nil {
		ev.Payload = v.payload
	}
	if len(problems) > 0 {
		v.wedding.Screener().Withhold(ev, st, problems)
	}
	return nil
}
