package planner

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// weddingView is the view model of a wedding's page.
type weddingView struct {
	*wedding.View
	rows      []messaging.Row
	row       *messaging.Row  // the row in the path; empty if it names none
	former    []messaging.Row // see formerRows
	removed   []messaging.Row // the removed suppliers who have not been told
	history   []participants.ChangedFact
	ready     *readiness.Readiness
	zone      *time.Location    // nil if times keep their own offset
	systems   map[string]string // the names of the rows' integrations, by ID
	holds     map[tracking.Address]*event.Hold
	technical bool // IDs may be shown

	titles func() map[string]string // of all integrations, which is slow in a large installation; may be nil

	callOff      string   // the detail of the problem, if the cancellation of an imminent wedding waits for approval
	unsent       bool     // the wedding has a draft
	couple       []string // the couple's addresses
	proposedZone string   // the planner's time zone, if the wedding has only times in UTC
}

func (h *Handler) wedding(v *site.Visit, x *weddingView) (_ site.Screen, err error) {
	if x.history, err = op.Items(v.Participants.History(v.Context(), op.Wedding{ID: x.ID})); err != nil {
		return site.Screen{}, plainProblem(err)
	}
	x.history = slices.DeleteFunc(x.history, func(c participants.ChangedFact) bool {
		return c.Fact == facts.Status && c.Previous == "" && c.Value != facts.Cancelled
	})
	checked, err := v.Weddings.Readiness(v.Context(), []weddings.FoundWedding{{ID: x.ID}})
	if err != nil || len(checked) == 0 {
		return site.Screen{}, plainProblem(cmp.Or[error](err, problem.New(problem.WeddingUnknown, "it was just erased")))
	}
	if x.Unread > 0 {
		if x.former, err = formerRows(v, x.ID, x.rows); err != nil {
			return site.Screen{}, plainProblem(err)
		}
	}
	if err := x.findOwnDetails(v); err != nil {
		return site.Screen{}, plainProblem(err)
	}
	x.ready = checked[0]
	x.findCallOff(v.Now())
	if x.over() {
		x.Problems = slices.DeleteFunc(x.Problems, func(p facts.Problem) bool { return p.Kind == facts.ProblemVacancy })
	}
	slices.SortStableFunc(x.rows, func(a, b messaging.Row) int {
		return cmp.Or(urgency(&b)-urgency(&a), compareCalls(a.CallTimes, b.CallTimes))
	})
	x.nameSystems(v)
	if slices.ContainsFunc(x.rows, func(r messaging.Row) bool { return isSending(&r) }) {
		x.holds, _ = v.Deliveries.HoldsOf(v.Context(), x.ID) // the rows are true without them
	}
	return site.Screen{Title: coupleTitle(v, x.Couple, x.ID), Body: weddingBody(v, x), Live: []site.Part{{ID: "wedding", Body: weddingPart(v, x)}}}, nil
}

// isSending reports whether a message for a row is on its way, and the row does not already say that it was refused.
func isSending(r *messaging.Row) bool {
	return (r.State == tracking.StatePending || r.Untold == tracking.StatePending) && !r.Retrying
}

// status returns the tone and the words for a row's state.
func (x *weddingView) status(r *messaging.Row) (tone, words string) {
	if r.State == tracking.StatePending && site.Stalls(x.holdOf(r)) {
		return "warn", "Message is held up"
	}
	return rowTone(r), x.stateWords(r)
}

// holdOf returns why a row's message waits, or nil.
func (x *weddingView) holdOf(r *messaging.Row) *event.Hold {
	for _, m := range r.Methods {
		if h := cmp.Or(x.holds[m.Address], x.holds[tracking.Address{Integration: m.Integration}]); h != nil && isSending(r) {
			return h
		}
	}
	return nil
}

// findOwnDetails finds what the page shows apart from the wedding's facts and rows.
func (x *weddingView) findOwnDetails(v *site.Visit) (err error) {
	couple, err := v.Participants.Couple(v.Context(), op.Wedding{ID: x.ID})
	if err != nil {
		return err
	}
	x.couple = couple.Addresses
	if x.unsent = v.Weddings.HasDraft(v.Context(), x.ID); x.inUTC() {
		setup, _ := v.Settings.Get(v.Context(), op.None{}) // without it, nothing is proposed
		x.proposedZone = setup.TimeZone
	}
	return nil
}

// inUTC reports whether the wedding's times are in UTC only for lack of a time zone.
func (x *weddingView) inUTC() bool { return x.TimeZone == "" && strings.HasSuffix(x.Start, "Z") }

// urgency is 1 for the rows that come first: those that have a decline or an open cancellation, or need attention.
func urgency(r *messaging.Row) int {
	droppedOut := r.Cancellation != nil && !isDismissed(r)
	if r.State == tracking.Declined || droppedOut || r.NeedsAttention {
		return 1
	}
	return 0
}

// nameSystems finds the names that [weddingView.source] needs.
func (x *weddingView) nameSystems(v *site.Visit) {
	x.systems = map[string]string{}
	x.titles = sync.OnceValue(v.Titles)
	for i := range x.rows {
		for _, m := range x.rows[i].Methods {
			x.systems[m.Integration] = m.Name
		}
	}
}

// systemName returns an integration's name, or "".
func (x *weddingView) systemName(id string) string {
	if x.systems[id] != "" || x.titles == nil {
		return x.systems[id]
	}
	return x.titles()[id]
}

// pathWedding reads the wedding in the path, and finds the person in the path if there is one.
func pathWedding(v *site.Visit) (*weddingView, error) {
	x, err := readWedding(v, v.PathValue("id"))
	if err != nil || v.PathValue("row") == "" {
		return x, err
	}
	at := slices.IndexFunc(x.rows, func(r messaging.Row) bool { return r.ID == v.PathValue("row") && r.Kind != tracking.KindSystem })
	if at < 0 {
		return nil, plainProblem(problem.New(problem.ParticipantUnknown, "there is no such row"))
	}
	x.row = &x.rows[at]
	return x, nil
}

func readWedding(v *site.Visit, id string) (*weddingView, error) {
	if err := v.RequirePlanner(); err != nil {
		return nil, err
	}
	w, err := v.Weddings.Get(v.Context(), op.Wedding{ID: id})
	if err != nil {
		return nil, plainProblem(err)
	}
	recipients, err := v.Participants.Recipients(v.Context(), op.Wedding{ID: w.ID})
	if err != nil {
		return nil, plainProblem(err)
	}
	w.Problems = slices.DeleteFunc(w.Problems, func(p facts.Problem) bool { return p.Fact == wedding.RestoreSource }) // see reviewNotice
	x := &weddingView{View: &w, rows: recipients.Items, removed: recipients.Removed, row: &messaging.Row{}, technical: !v.PlannerOnly()}
	if w.TimeZone != "" {
		x.zone, _ = time.LoadLocation(w.TimeZone) // nil for an unknown zone
	}
	return x, nil
}

// over reports whether the wedding has taken place, so that nobody can be asked any more.
func (x *weddingView) over() bool {
	return x.ready != nil && x.ready.Problems == nil && x.Status != facts.Cancelled
}

// stateWords returns the label of a row's state. After the wedding, nothing is expected any more.
func (x *weddingView) stateWords(r *messaging.Row) string {
	if r.State == tracking.StateConfirmed && hasReplied(r) {
		return "Confirmed, but has written"
	}
	if r.State == tracking.Delivered && hasReplied(r) {
		return "Has written"
	}
	if r.Reason == record.ReasonNotLinked && r.Kind == tracking.KindSystem {
		return "Not linked"
	}
	if r.Twin != "" && !x.over() {
		return "May think it is off"
	}
	if x.over() {
		return strings.TrimSuffix(site.StateWords(r.Kind, r.State), " yet")
	}
	return site.StateWords(r.Kind, r.State)
}

// cancelledBy names who has cancelled a row's booking.
func (x *weddingView) cancelledBy(r *messaging.Row) string {
	c := r.Cancellation
	switch {
	case c.By == brief.BySupplier && !strings.HasPrefix(c.Source, event.WebhookSource):
		return site.PersonName(r.Name, r.ID, r.Kind)
	case c.By == brief.ByCouple:
		return "the couple"
	}
	return x.source(c.Source)
}

// person returns the subject of a row's buttons.
func (x *weddingView) person(r *messaging.Row) person {
	return person{
		wedding: x.ID, row: r.ID, kind: r.Kind, name: site.PersonName(r.Name, r.ID, r.Kind), phone: r.Phone,
		state: cmp.Or(r.Untold, r.State), cancelled: r.Cancellation != nil,
		written: r.NeedsAttention, resendable: resendable(r), removed: !r.Removed.IsZero(), misled: r.Twin != "",
		email: r.Email(), couple: x.Couple, over: x.over(),
	}
}

// resendable reports whether a row is a system that may take the values that it lacks, or a participant who has declined
// other values than the current ones.
func resendable(r *messaging.Row) bool {
	if r.Kind == tracking.KindSystem {
		return len(r.Missing) > 0 && r.Reason != event.ReasonUnsupported && r.Reason != record.ReasonNotLinked
	}
	declined := r.Kind == tracking.KindParticipant && r.State == tracking.Declined && r.Answer == nil
	return declined && slices.ContainsFunc(r.Methods, func(m tracking.Method) bool { return m.Unreachable == "" })
}

// about returns a row's role. For a system, it also names the participant who uses it.
func (x *weddingView) about(r *messaging.Row) string {
	if r.Kind != tracking.KindSystem {
		return site.Sentence(r.Role)
	}
	if name := x.participantName(r.Participant); name != "" {
		return "System of " + name
	}
	return "System"
}

func (x *weddingView) participantName(id string) string {
	for i := range x.rows {
		if r := &x.rows[i]; r.Kind == tracking.KindParticipant && r.ID == id {
			return site.PersonName(r.Name, r.ID, r.Kind)
		}
	}
	return ""
}

// label names a fact. A booking is named after its supplier.
func (x *weddingView) label(fact string) string {
	for _, b := range x.Bookings {
		if name := x.participantName(b.Participant); b.Fact == fact && name != "" {
			return "Booking of " + name
		}
	}
	return factLabel(fact)
}

// current returns a fact's current value as text.
func (x *weddingView) current(fact string) string {
	switch fact {
	case facts.Start, facts.Date:
		return x.Start
	case facts.End:
		return x.End
	case facts.Status:
		return x.Status
	}
	return input.PlainValue(x.Facts[fact].Value)
}

// details returns the facts that have a value.
func (x *weddingView) details() []site.Pair {
	all := []site.Pair{{Label: "Date", Value: cmp.Or(longDay(x.Start), x.cleared(facts.Start))}, {Label: factLabel(facts.Start), Value: timeOfDay(x.Start)}}
	shownApart := []string{facts.Couple, facts.Start, facts.Date, facts.Schedule}
	for _, d := range fact.All() {
		if !slices.Contains(shownApart, d.Name) {
			all = append(all, site.Pair{Label: factLabel(d.Name), Value: cmp.Or(x.value(d.Name, x.current(d.Name), x.Start), x.cleared(d.Name))})
		}
	}
	for _, b := range x.Bookings {
		if b.Participant != "" || b.Status != facts.Cancelled {
			all = append(all, site.Pair{Label: x.label(b.Fact), Value: site.Sentence(b.Status)})
		}
	}
	return slices.DeleteFunc(all, func(p site.Pair) bool { return p.Value == "" })
}

// cleared returns the words for a fact whose value has been removed, or "".
func (x *weddingView) cleared(name string) string {
	if slices.Contains(x.Cleared, name) {
		return "To be announced"
	}
	return ""
}

// entries returns the entries of a schedule. Publishers choose their fields, so it looks for the usual ones.
func (x *weddingView) entries(schedule []byte) (all []site.Pair) {
	var entries []any
	_ = json.Unmarshal(schedule, &entries) // most weddings have none
	for _, entry := range entries {
		fields, _ := entry.(map[string]any)
		first := func(names ...string) (text string) {
			for _, name := range names {
				value, _ := fields[name].(string)
				text = cmp.Or(text, value)
			}
			return text
		}
		text, _ := entry.(string)
		if text = cmp.Or(text, first("title", "name", "what", "label", "activity", "description")); text != "" {
			all = append(all, site.Pair{Label: x.value(facts.Start, first("time", "start", "at", "startTime"), x.Start), Value: text})
		}
	}
	return all
}

// when returns the wedding's date, time and place in one line.
func (x *weddingView) when() string {
	clock := timeOfDay(x.Start)
	if x.inUTC() {
		clock += " UTC"
	}
	return site.JoinWords(" · ", site.JoinWords(", ", cmp.Or(longDay(x.Start), "No date yet"), clock), site.JoinWords(", ", x.Place, x.Room))
}

// value formats the value of a fact. A time has no date if other, the time next to it, is on the same day.
func (x *weddingView) value(name, value, other string) string {
	switch d, _ := fact.Named(name); d.Type {
	case fact.Time:
	case fact.List:
		return ""
	default:
		return value
	}
	local := func(text string) time.Time {
		m := momentOf(text)
		if x.zone == nil || m.AllDay {
			return m.Time
		}
		return m.In(x.zone)
	}
	t, day := local(value), "Mon 2 Jan"
	if beside := local(other); !beside.IsZero() && beside.Year() != t.Year() {
		day += " 2006"
	}
	switch {
	case t.IsZero():
		return value
	case momentOf(value).AllDay:
		return t.Format(day)
	case local(other).Format(time.DateOnly) == t.Format(time.DateOnly):
		return t.Format("15:04")
	}
	return t.Format(day + ", 15:04")
}
