package gate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// readTimeout limits how long a publisher waits for its wedding.
const readTimeout = 2 * time.Second

// judge checks an event whose type states facts, or is a near miss of one that does.
func (g *Gate) judge(ctx context.Context, ev *event.Event, st *facts.Statement, batch []*event.Event) *verdict {
	v := &verdict{statement: st, wedding: new(wedding.Wedding), problems: map[string]string{}}
	if !facts.StatesFacts(ev) {
		v.problems[facts.Status] = fmt.Sprintf("the type %s changes nothing; publish %s, or declare %[1]s if it is a type of your own",
			ev.Type, g.meantUpdate(ev.Type))
		return v
	}
	var payload wedding.Payload
	_ = event.Decode(ev.Payload, &payload) // an accepted payload is an object
	entry := g.Weddings.Index.Lookup(st.Named()[0].String())
	maps.Copy(v.problems, st.Problems)
	maps.Copy(v.problems, facts.NearMisses(ev.Type, payload, statusOf(entry)))
	if list := publishedList(st); list != nil {
		v.noteList(runsheet.CheckList(list))
	}
	if !facts.IsUpdate(ev.Type) && st.IsEmpty() && len(v.problems) == 0 {
		return v
	}
	if st.Author[event.AuthorChannel] != "" {
		v.forbidden = forbid(ev, st)
		return v
	}
	if isRoutine(entry, st) {
		return v
	}
	return g.consult(ctx, v, ev, batch)
}

// statusOf returns the status of an entry's wedding. The entry may be nil.
func statusOf(entry *wedding.Entry) string {
	switch {
	case entry != nil && entry.Cancelled:
		return facts.Cancelled
	case entry != nil && entry.Postponed:
		return facts.Postponed
	}
	return facts.Planned
}

// consult adds what depends on the wedding to a verdict. The stored wedding may lag behind, so it suffices only to let an event pass
// as it is, and not for a change of the date, which could revive a wedding that has just been cancelled.
func (g *Gate) consult(ctx context.Context, v *verdict, ev *event.Event, batch []*event.Event) *verdict {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	w, err := g.Weddings.Screener().Saved(ctx, v.statement)
	if err != nil {
		return v
	}
	first := g.compare(ctx, *v, ev, w)
	if !first.intervenes() && ev.Type != event.TypeWeddingDateChanged {
		return first
	}
	if w, err = g.Weddings.Screener().Latest(ctx, ev, v.statement, batch); err != nil {
		return first
	}
	return g.compare(ctx, *v, ev, w)
}

// publishedList returns the list that a statement sets or proposes, or nil.
func publishedList(st *facts.Statement) []byte {
	list := collect.First(st.Facts, func(f event.Fact) bool { return f.Name == facts.Schedule }).Value
	if list == "" || facts.Repeats(st, facts.Schedule) {
		return nil
	}
	return []byte(list)
}

// noteList adds the problem of a list, which may be nil.
func (v *verdict) noteList(invalid *event.FieldError) {
	if invalid != nil {
		v.problems[facts.Schedule] = invalid.Field + " " + invalid.Reason
	}
}

// forbid returns the refusal for an author who has no say in a wedding. It does not reveal whether that wedding exists.
func forbid(ev *event.Event, st *facts.Statement) error {
	id := st.Named()[0].ID
	reason := fmt.Sprintf("%s may not change wedding %q; the planner must add or book a supplier first", st.Author, id)
	switch {
	case st.Author[event.AuthorChannel] == "":
	case strings.HasPrefix(ev.Source, "client:"):
		reason = fmt.Sprintf(`%s would change wedding %q, but the token names nobody; add a weddingViewer claim, such as {"owner": {"coupleId": %[2]q}}`, ev.Type, id)
	default:
		reason = fmt.Sprintf("%s would change wedding %q, but the API key speaks for nobody there; use a key of its couple, a supplier or the product", ev.Type, id)
	}
	return &event.RefusalError{Forbidden: true, Reason: reason}
}

// compare returns a verdict with what follows from a wedding, which is nil if the author has no say in it.
func (g *Gate) compare(ctx context.Context, v verdict, ev *event.Event, w *wedding.Wedding) *verdict {
	st := v.statement
	if w == nil {
		v.forbidden = forbid(ev, st)
		return &v
	}
	var payload wedding.Payload
	_ = event.Decode(ev.Payload, &payload) // an accepted payload is an object
	v.wedding, v.problems = w, maps.Clone(v.problems)
	v.forbidden = w.Screener().CheckAuthor(st)
	if w.Screener().Complete(payload, st) {
		completed := *ev
		completed.Payload, _ = event.Encode(payload) // every value is valid JSON
		v.payload, st = completed.Payload, g.Weddings.Statement(&completed)
	}
	for name, problem := range w.Screener().Check(payload, st, g.Weddings.Now()) {
		v.problems[name] = cmp.Or(v.problems[name], problem)
	}
	if list := publishedList(st); list != nil && v.problems[facts.Schedule] == "" {
		v.noteList(runsheet.CheckParticipants(list, w.Participants, st.Scope, g.hasContact))
	}
	if facts.StatedBooking(st) != "" && facts.NamesOtherSupplier(st) && !w.PlannedBy(st.Author) {
		v.problems[wedding.SubjectEvent] = fmt.Sprintf("supplierId is %.80q, but a supplier speaks only for their own bookings", st.Supplier)
	}
	values := st.Values()
	unnamed := values[facts.Couple]+values[facts.Start]+values[facts.Date] == ""
	if w.V == 0 && len(w.Facts) == 0 && unnamed && g.Weddings.Deletions().Has(ctx, st.Named()[0]) {
		v.problems[wedding.SubjectEvent] = fmt.Sprintf("wedding %q has been deleted; to create it again, give its coupleName or ceremonyTime", st.Named()[0].ID)
	}
	v.warning = warningFor(w, st)
	return &v
}

// warningFor says which of a statement's values leave a wedding unchanged. A cancellation is accepted even if what it ends is unknown,
// because it may have overtaken that.
func warningFor(w *wedding.Wedding, st *facts.Statement) string {
	var warnings []string
	if proposed := w.Screener().Proposes(st); len(proposed) > 0 {
		warnings = append(warnings, "only proposed to the planner: "+inWords(proposed))
	}
	if outdated := w.Screener().Outdated(st); len(outdated) > 0 {
		warnings = append(warnings, "unchanged, because the wedding has values that are newer than occurredAt: "+inWords(outdated))
	}
	if supplier := facts.BookedSupplier(st); st.Event.Type == event.TypeBookingCancelled && supplier != nil && w.Participants.ParticipantOf(supplier) == nil {
		warnings = append(warnings, supplier.String()+" is not a participant, so check the ID")
	}
	if st.Event.Type == event.TypeWeddingCancelled && w.V == 0 && len(w.Facts) == 0 {
		warnings = append(warnings, fmt.Sprintf("wedding %q was unknown, so check the ID", st.Named()[0].ID))
	}
	return strings.Join(warnings, "; ")
}

// hasContact reports whether a supplier is known. The event that books them may be in the same batch as a list that names them.
func (g *Gate) hasContact(id string) bool {
	return g.Weddings.Registry.Contacts.Get(registry.ContactID(facts.Owner{facts.SupplierVar: id})) != nil
}

func inWords(names []string) string { return strings.Join(collect.Map(names, facts.InWords), ", ") }

// isRoutine reports whether a wedding's entry in the index shows that a statement does what it says. The entry may be nil.
func isRoutine(entry *wedding.Entry, st *facts.Statement) bool {
	if entry == nil || !entry.Admits(st.Author) || st.Disputes() {
		return false
	}
	bySupplier := facts.BySupplier(st) && (entry.Agency == "" || st.Author[event.AgencyVar] != entry.Agency)
	late := st.Stamp.Accepted-st.Stamp.At > lateFrom.Microseconds()
	if bySupplier || late || slices.Contains([]string{event.TypeWeddingDateChanged, event.TypeCapacityChanged, event.TypeBookingCancelled}, st.Event.Type) {
		return false
	}
	values := st.Values()
	start := facts.ParseMoment(cmp.Or(values[facts.Start], entry.Start))
	for name, value := range values {
		switch moment := func() event.Moment { return facts.ParseMoment(value) }; {
		case value == "":
		case facts.IsStart(name) && facts.DateOf(value) != entry.Day(), name == facts.Start && moment().AllDay:
			return false
		case name == facts.End && !moment().After(start.Time):
			return false
		case name == facts.Schedule && strings.Contains(value, `"participants"`):
			return false
		case name == facts.Place && facts.Hash(value) != entry.Place:
			return false
		}
	}
	return true
}

// lateFrom is the age from which an event may have been overtaken by other changes.
const lateFrom = time.Second
