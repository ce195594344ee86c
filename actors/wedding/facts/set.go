package facts

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// Set has a wedding's facts, by name. A nil Set can be read, but not changed.
type Set map[string]*Fact

// Merge adds a statement's claims, and returns the IDs of the bookings for which there is no room. shared is false for one owner's
// private wedding. adjustStart may replace the claim of a stated start.
func (fs Set) Merge(s *Statement, shared bool, adjustStart func(Claim) Claim) (leftOut []string) {
	for _, f := range slices.Concat(s.Facts, s.Proposed) {
		c := Claim{Value: f.Value, Stamp: s.Stamp, Source: s.Source, Partial: isPartial(f.Name, f.Value)}
		supplierDecides := IsDecisive(f.Name) && BySupplier(s) && shared
		if Disputes(s, f) || supplierDecides || IsBooking(f.Name) {
			c.Author = s.Author.String()
		}
		suppliersList := f.Name == Schedule && s.Scope != "" && shared
		switch {
		case f.Name == Schedule && s.Derived:
		case suppliersList && f.Stamp == s.Stamp:
			fs.Add(ListPrefix+s.Scope, c)
		case f.Stamp == s.Stamp && f.Name == Start:
			fs.Add(f.Name, adjustStart(c))
		case f.Stamp == s.Stamp:
			fs.Add(f.Name, c)
			if f.Name == Status && fs[f.Name].Current().Stamp == s.Stamp {
				fs[f.Name].Unrouted = s.Channel == ""
			}
		case Disputes(s, f):
			fs.Dispute(f.Name, c)
		}
		if fs[f.Name] == nil && IsBooking(f.Name) {
			leftOut = append(leftOut, BookingID(f.Name))
		}
	}
	return leftOut
}

// Add adds a claim to a fact.
func (fs Set) Add(name string, c Claim) {
	f := fs.Ensure(name)
	if f == nil {
		return
	}
	at, found := slices.BinarySearchFunc(f.Claims, c, func(a, b Claim) int { return b.Stamp.Compare(a.Stamp) })
	if found {
		return
	}
	f.Claims = slices.Insert(f.Claims, at, c)
	if name == Schedule {
		defer fs.keepWholeList(fs.WholeList())
	}
	oldest := f.Claims[len(f.Claims)-1]
	if IsDecisive(name) || IsBooking(name) || name == Delay {
		f.trim(fs[End].Current().Stamp, fs[Schedule].Current().Stamp, fs.placements(name))
	} else if previous := f.previous(name); previous != (Claim{}) {
		f.Claims = append(f.Claims[:1], previous)
	} else {
		f.Claims = f.Claims[:1]
	}
	if strings.HasPrefix(name, ItemPrefix) && !slices.Contains(f.Claims, oldest) { // it tells whether a list can have meant the item
		f.Claims = append(f.Claims, oldest)
	}
}

// Dispute adds a claim from a source that may not set the fact.
func (fs Set) Dispute(name string, c Claim) {
	if f := fs.Ensure(name); f != nil && (f.Dissent == nil || c.Stamp.After(f.Dissent.Stamp)) {
		f.Dissent = &c
	}
}

// shown returns the value of a fact as recipients get it.
func (fs Set) shown(name string) string {
	switch name {
	case Start:
		return fs.Start().Text
	case Date:
		return DateOf(fs.Start().Text)
	case End:
		return fs.End().Text
	case SetupTime:
		return fs.SetupTime()
	case Status:
		return fs.Status()
	}
	return fs.Value(name)
}

// Proposed reports whether a fact has a proposal that is newer than its value, and differs from it.
func (fs Set) Proposed(name string) bool {
	f := fs[name]
	return f != nil && f.Dissent != nil && f.Dissent.Stamp.After(f.Current().Stamp) && !Same(name, f.Dissent.Value, fs.shown(name))
}

// MaxBookings limits the bookings of one wedding; if exceeded: the wedding lists a problem. Each booking is a fact.
const MaxBookings = 100

// Ensure returns a fact, which it creates if necessary. It returns nil if there is no room for another booking.
func (fs Set) Ensure(name string) *Fact {
	if fs[name] == nil && (!IsBooking(name) || len(collect.Filter(fs.Names(), IsBooking)) < MaxBookings) {
		fs.makeRoomForPart()
		fs[name] = &Fact{}
	}
	return fs[name]
}

// makeRoomForPart forgets the item that was removed first, if the wedding has very many.
func (fs Set) makeRoomForPart() {
	if len(fs) < 3*MaxItems {
		return
	}
	removed := slices.DeleteFunc(slices.Collect(maps.Keys(fs)), func(name string) bool {
		return !IsSchedulePart(name) || fs[name].Current().Value != ""
	})
	if len(removed) > 0 {
		delete(fs, slices.MinFunc(removed, func(a, b string) int {
			return cmp.Or(fs[a].Current().Stamp.Compare(fs[b].Current().Stamp), strings.Compare(a, b))
		}))
	}
}

// placements returns the stamps at which the run sheet's warnings may ask for a fact, oldest first. It returns none unless the fact is
// the start, and is about to lose a claim.
func (fs Set) placements(name string) (all []event.Stamp) {
	if name != Start || len(fs[name].Claims) <= decisiveKept {
		return nil
	}
	for other, f := range fs {
		if !strings.HasPrefix(other, ItemPrefix) || f.Current().Value == "" {
			continue
		}
		for _, c := range f.Claims {
			all = append(all, c.Stamp, event.Stamp{At: c.Stamp.At - 1})
		}
	}
	slices.SortFunc(all, event.Stamp.Compare)
	return all
}

// With returns a copy of the wedding's facts in which the given values are the newest.
func (fs Set) With(values map[string]string) Set {
	trial := make(Set, len(fs))
	var newest event.Stamp
	for name, f := range fs {
		trial[name] = &Fact{Claims: slices.Clone(f.Claims)}
		newest.At = max(newest.At, f.Current().Stamp.At+1)
	}
	for name, value := range values {
		trial.Add(name, Claim{Value: value, Stamp: newest, Partial: isPartial(name, value)})
	}
	return trial
}

// Names returns the sorted names of the facts that a recipient can have.
func (fs Set) Names() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(fs)), IsSchedulePart)
}

// DeclaredNames returns the names of the wedding's facts, in the order of their declarations.
func (fs Set) DeclaredNames() (names []string) {
	for _, d := range fact.All() {
		if fs[d.Name] != nil {
			names = append(names, d.Name)
		}
	}
	return append(names, collect.Filter(fs.Names(), func(name string) bool { return name == Status || IsBooking(name) })...)
}

// ScheduleParts returns the names of the facts that make up the run sheet, oldest first. It leaves out the lists that a newer one from the
// product has replaced.
func (fs Set) ScheduleParts() (names []string) {
	whole := fs[Schedule].Current().Stamp
	for name, f := range fs {
		replaced := IsList(name) && whole.After(f.Current().Stamp)
		inSchedule := name == Schedule || IsSchedulePart(name)
		if inSchedule && len(f.Claims) > 0 && !replaced {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(fs[a].Current().Stamp.Compare(fs[b].Current().Stamp), strings.Compare(a, b))
	})
	return names
}

// NewestSchedulePart returns the newest claim behind the schedule.
func (fs Set) NewestSchedulePart() (newest Claim) {
	for name, f := range fs {
		if c := f.Current(); (name == Schedule || IsSchedulePart(name)) && c.Stamp.After(newest.Stamp) {
			newest = c
		}
	}
	return newest
}

// Stated reports whether anyone has stated a fact, although it may have no value now.
func (fs Set) Stated(name string) bool {
	return fs[name].Current() != Claim{} || name == Schedule && fs.NewestSchedulePart() != Claim{}
}

// Value returns the stated value of a fact, unless it has been dropped, as a room is when the place changes.
func (fs Set) Value(name string) string {
	c := fs[name].Current()
	if outer := Declared(name).Within; outer != "" {
		if left := fs.Previous(outer); left != (Claim{}) && !c.Stamp.After(left.Stamp) {
			return ""
		}
	}
	return c.Value
}

// Previous returns a fact's newest claim that differs from the current one, or the zero Claim.
func (fs Set) Previous(name string) Claim { return fs[name].previous(name) }

// Values returns the current value of each known fact.
func (fs Set) Values() map[string]string {
	values := make(map[string]string, len(fs)+3)
	for name := range fs {
		values[name] = fs.shown(name)
	}
	delete(values, Date)
	for _, name := range []string{Start, End, Status} {
		if fs[name] == nil {
			values[name] = fs.shown(name)
		}
	}
	return values
}

// Status returns Planned or Cancelled.
func (fs Set) Status() string {
	if fs[Status].Current().Value == Cancelled {
		return Cancelled
	}
	return Planned
}

// Location returns the place, followed by the room unless the place includes it.
func (fs Set) Location() string {
	place, room := fs[Place].Current().Value, fs.Value(Room)
	if place == "" || strings.Contains(place, room) {
		return place
	}
	return place + ", " + room
}

// ClaimOf returns the claim behind a current value.
func (fs Set) ClaimOf(name string) Claim {
	if name == Start {
		name = fs.StartFact()
	}
	if name == Schedule {
		return fs.NewestSchedulePart()
	}
	return fs[name].Current()
}

// Cause returns the fact whose change can change another without a statement about it, or "".
func (fs Set) Cause(name string) string {
	if FollowsStart(name) {
		return fs.StartFact()
	}
	return Declared(name).Within
}

// SplitClaims splits a fact's claims into those with the current value and the earlier ones, both newest first. The date
// continues the claims of the start.
func (fs Set) SplitClaims(name string) (run, earlier []Claim) {
	if fs[name] == nil {
		return nil, nil
	}
	claims := fs[name].Claims
	if start := fs[Start]; name == Date && start != nil {
		newestFirst := func(a, b Claim) int { return b.Stamp.Compare(a.Stamp) }
		claims = slices.SortedStableFunc(slices.Values(slices.Concat(claims, start.Claims)), newestFirst)
	}
	at := slices.IndexFunc(claims, func(c Claim) bool { return !Same(name, c.Value, claims[0].Value) })
	if at < 0 {
		return claims, nil
	}
	return claims[:at], claims[at:]
}
