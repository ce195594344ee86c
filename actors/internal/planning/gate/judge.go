package gate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/base/collect"
	"github.com/wedsync/wedsync/actors/internal/rules/facts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
)

// readTimeout limits how long a publisher waits for its wedding.
const readTimeout = 2 * time.Second

// judge checks an event whose type states facts, or is a near miss of one that does.
func (g *Gate) judge(ctx context.Context, ev *event.Event, st *facts.Statement) *verdict {
	v := &verdict{statement: st, wedding: new(wedding.Wedding), problems: map[string]string{}}
	if !facts.StatesFacts(ev) {
		v.problems[facts.Status] = fmt.Sprintf("the type %s changes nothing; publish %s, or declare %[1]s if it is a type of your own",
			ev.Type, g.meantUpdate(ev.Type))
		return v
	}
	var payload wedding.Payload
	_ = event.Decode(ev.Payload, &payload) // an accepted payload is an object
	maps.Copy(v.problems, st.Problems)
	maps.Copy(v.problems, facts.NearMisses(ev.Type, payload))
	if list := publishedList(st); list != nil {
		v.noteList(wedding.CheckList(list))
	}
	if !facts.IsUpdate(ev.Type) && st.IsEmpty() && len(v.problems) == 0 {
		return v
	}
	if st.Author[event.AuthorChannel] != "" {
		v.forbidden = forbid(ev, st)
		return v
	}
	if isRoutine(g.Weddings.Index.Lookup(st.Named()[0].String()), st) {
		return v
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	w, err := g.Weddings.Current(ctx, ev, st)
	switch {
	case err != nil:
	case w == nil:
		v.forbidden = forbid(ev, st)
	default:
		v.wedding = w
		g.compare(ctx, v, ev, payload)
	}
	return v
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

// compare adds what depends on the verdict's wedding.
func (g *Gate) compare(ctx context.Context, v *verdict, ev *event.Event, payload wedding.Payload) {
	w, st := v.wedding, v.statement
	v.forbidden = w.CheckAuthor(st)
	if w.Complete(payload, st) {
		completed := *ev
		completed.Payload, _ = event.Encode(payload) // every value is valid JSON
		v.payload, st = completed.Payload, g.Weddings.Statement(&completed)
	}
	for name, problem := range w.Check(payload, st, g.Weddings.Now()) {
		v.problems[name] = cmp.Or(v.problems[name], problem)
	}
	if list := publishedList(st); list != nil && v.problems[facts.Schedule] == "" {
		v.noteList(w.CheckParticipants(list, st.Scope, g.hasContact))
	}
	if facts.StatedBooking(st) != "" && facts.NamesOtherSupplier(st) && !w.PlannedBy(st.Author) {
		v.problems[wedding.SubjectEvent] = fmt.Sprintf("supplierId is %.80q, but a supplier speaks only for their own bookings", st.Supplier)
	}
	values := st.Values()
	unnamed := values[facts.Couple]+values[facts.Start]+values[facts.Date] == ""
	if w.V == 0 && unnamed && g.Weddings.WasDeleted(ctx, st.Named()[0]) {
		v.problems[wedding.SubjectEvent] = fmt.Sprintf("wedding %q has been deleted; to create it again, give its coupleName or ceremonyTime", st.Named()[0].ID)
	}
	var warnings []string
	if proposed := w.Proposes(st); len(proposed) > 0 {
		warnings = append(warnings, "only proposed to the planner: "+inWords(proposed))
	}
	if outdated := w.Outdated(st); len(outdated) > 0 {
		warnings = append(warnings, "unchanged, because the wedding has values that are newer than occurredAt: "+inWords(outdated))
	}
	v.warning = strings.Join(warnings, "; ")
}

// hasContact reports whether a supplier is known. The event that books them may be in the same batch as a list that names them.
func (g *Gate) hasContact(id string) bool {
	return g.Weddings.Registry.Contact(registry.ContactID(facts.Owner{facts.SupplierVar: id})) != nil
}

func inWords(names []string) string { return strings.Join(collect.Map(names, facts.InWords), ", ") }

// isRoutine reports whether a wedding's entry in the index shows that a statement does what it says. The entry may be nil.
func isRoutine(entry *wedding.Entry, st *facts.Statement) bool {
	if entry == nil || !entry.Admits(st.Author) || st.Disputes() {
		return false
	}
	bySupplier := facts.BySupplier(st) && (entry.Agency == "" || st.Author[event.AgencyVar] != entry.Agency)
	late := st.Stamp.Accepted-st.Stamp.At > lateFrom.Microseconds()
	if bySupplier || late || slices.Contains([]string{adapter.TypeWeddingDateChanged, adapter.TypeCapacityChanged}, st.Event.Type) {
		return false
	}
	values := st.Values()
	start := facts.ParseMoment(cmp.Or(values[facts.Start], entry.Start))
	for name, value := range values {
		switch moment := func() event.Moment { return facts.ParseMoment(value) }; {
		case value == "":
		case name == facts.Date, name == facts.Start && (moment().AllDay || facts.DateOf(value) != entry.Day()):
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
