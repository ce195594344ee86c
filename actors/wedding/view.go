package wedding

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// View is a wedding as the API and its channel present it.
type View struct {
	ID         string          `json:"id"`
	Aliases    []string        `json:"aliases,omitempty" doc:"The wedding's other ids."`
	Version    uint64          `json:"version" doc:"Rises with each change of a fact."`
	ChangedAt  time.Time       `json:"changedAt"`
	Couple     string          `json:"couple"`
	Start      string          `json:"start,omitempty" doc:"A local time with its UTC offset, or a date."`
	End        string          `json:"end,omitempty" doc:"It follows the start when the date moves."`
	TimeZone   string          `json:"timeZone,omitempty" example:"Europe/Berlin"`
	Place      string          `json:"place,omitempty"`
	Room       string          `json:"room,omitempty"`
	GuestCount *int            `json:"guestCount,omitempty"`
	Capacity   *int            `json:"capacity,omitempty" doc:"The venue's capacity."`
	Schedule   json.RawMessage `json:"schedule,omitempty" doc:"A list, as it was published."`
	Status     string          `json:"status" enum:"planned,cancelled"`
	Bookings   []Booking       `json:"bookings,omitempty"`

	Facts     map[string]FactView `json:"facts,omitempty" doc:"The origin and the previous value of each fact."`
	Conflicts []Conflict          `json:"conflicts,omitempty" doc:"Only for callers that are not bound to an owner."`
	Problems  []Problem           `json:"problems,omitempty" doc:"Facts that an event stated in an unreadable form. Only for callers that are not bound to an owner."`
}

// Booking is a supplier's engagement for a wedding.
type Booking struct {
	ID          string `json:"id"`
	Status      string `json:"status" enum:"confirmed,cancelled"`
	Participant string `json:"participant,omitempty"`
}

// FactView describes the current value of a fact.
type FactView struct {
	Value    json.RawMessage `json:"value"`
	Previous json.RawMessage `json:"previous,omitempty"`
	Source   string          `json:"source" doc:"The source of the last event that stated the value."`
	At       time.Time       `json:"at" doc:"When that event occurred."`
}

// The kinds of conflicts.
const (
	Overwritten  = "overwritten"   // a source replaced the value from another source
	Disputed     = "disputed"      // a source that does not own the fact stated another value
	OverCapacity = "over_capacity" // there are more guests than the venue has room for
)

// Conflict is a disagreement about a fact, for the planner to look into.
type Conflict struct {
	Fact        string    `json:"fact"`
	Kind        string    `json:"kind" enum:"overwritten,disputed,over_capacity"`
	Value       string    `json:"value" doc:"The current value."`
	Source      string    `json:"source"`
	OtherValue  string    `json:"otherValue" doc:"The value that lost, or the capacity."`
	OtherSource string    `json:"otherSource"`
	At          time.Time `json:"at"`
}

// Problem describes an unreadable value in an event. The fact keeps its earlier value.
type Problem struct {
	Fact   string    `json:"fact"`
	Detail string    `json:"detail"`
	Source string    `json:"source"`
	At     time.Time `json:"at"`
}

// Outline returns a View with only the current values, for lists.
func (w *Wedding) Outline() *View { return w.outline(w.values()) }

func (w *Wedding) outline(values map[string]string) *View {
	return &View{
		ID: PublicID(w.ID), Aliases: w.Aliases, Version: w.Version, ChangedAt: w.Changed, Couple: values[FactCouple],
		Start: values[FactStart], End: values[FactEnd], TimeZone: values[FactTimeZone], Place: values[FactPlace], Room: values[FactRoom],
		GuestCount: count(values[FactGuestCount]), Capacity: count(values[FactCapacity]), Schedule: json.RawMessage(values[FactSchedule]),
		Status: values[FactStatus],
	}
}

// View returns what an owner may see of the wedding. A nil owner sees everything, and a supplier sees only their own
// bookings. The caller must have checked [Wedding.Admits].
func (w *Wedding) View(owner Owner) *View {
	values := w.values()
	v := w.outline(values)
	v.Facts = map[string]FactView{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		switch c := w.claimOf(name); {
		case c.Value == "" || values[name] == "":
		case isBooking(name):
			v.addBooking(w, name, owner)
		default:
			f, _ := fieldOf(name)
			view := FactView{Value: f.encode(values[name]), Source: c.Source, At: c.Stamp.Time()}
			if previous := w.Facts[name].previous(name); previous.Value != "" {
				view.Previous = f.encode(previous.Value)
			}
			if len(owner) > 0 { // the rest names another supplier's integration or a user
				view.Source, _, _ = strings.Cut(c.Source, ":")
			}
			v.Facts[name] = view
		}
	}
	if len(owner) == 0 {
		v.Conflicts, v.Problems = w.Conflicts(), w.problems()
	}
	return v
}

func count(value string) *int {
	if n, err := strconv.Atoi(value); err == nil {
		return &n
	}
	return nil
}

func (v *View) addBooking(w *Wedding, name string, viewer Owner) {
	b := Booking{ID: strings.TrimPrefix(name, BookingPrefix), Status: w.Facts[name].Current().Value}
	visible := len(viewer) == 0 || viewer.Couple() != ""
	for _, p := range w.Active() {
		if slices.Contains(p.Bookings, name) {
			b.Participant, visible = p.ID, visible || p.Owner.Includes(viewer)
		}
	}
	if visible && b.ID != "" {
		v.Bookings = append(v.Bookings, b)
	}
}

// problems returns the unreadable values that no later event has replaced.
func (w *Wedding) problems() (all []Problem) {
	for _, name := range slices.Sorted(maps.Keys(w.Problems)) {
		if c := w.Problems[name]; c.Stamp.After(w.Facts[name].Current().Stamp) {
			all = append(all, Problem{Fact: name, Detail: c.Value, Source: c.Source, At: c.Stamp.Time()})
		}
	}
	return all
}

// Conflicts returns the conflicts that the planner has not dismissed, at most one for each fact.
func (w *Wedding) Conflicts() (all []Conflict) {
	for _, name := range slices.Sorted(maps.Keys(w.Facts)) {
		if c, ok := w.conflict(name); ok && c.key() != w.Facts[name].Dismissed {
			all = append(all, c)
		}
	}
	return all
}

// DismissConflict hides the conflict about a fact until its values change. It reports whether there was one.
func (w *Wedding) DismissConflict(fact string) bool {
	c, ok := w.conflict(fact)
	if ok {
		w.Facts[fact].Dismissed = c.key()
	}
	return ok
}

func (c Conflict) key() string { return hash(fmt.Sprint(c.Kind, " ", c.Value, " ", c.OtherValue)) }

func (w *Wedding) conflict(name string) (Conflict, bool) {
	f := w.Facts[name]
	if f == nil {
		return Conflict{}, false
	}
	current, other, kind := f.Current(), f.previous(name), Overwritten
	guests, room := count(current.Value), count(w.Facts[FactCapacity].Current().Value)
	switch {
	case name == FactGuestCount && guests != nil && room != nil && *guests > *room:
		other, kind = w.Facts[FactCapacity].Current(), OverCapacity
	case f.Dissent != nil && f.Dissent.Stamp.After(current.Stamp) && !Same(name, f.Dissent.Value, current.Value):
		other, kind = *f.Dissent, Disputed
	case other.Value == "" || other.Source == current.Source || other.Source == ImportSource:
		return Conflict{}, false
	}
	at := current.Stamp
	if other.Stamp.After(at) {
		at = other.Stamp
	}
	return Conflict{name, kind, current.Value, current.Source, other.Value, other.Source, at.Time()}, true
}
