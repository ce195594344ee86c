package facts

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// The kinds of conflicts.
const (
	Overwritten  = "overwritten"   // a source replaced the value from another source, or a supplier moved or cancelled the wedding
	Disputed     = "disputed"      // a source that may not set the fact proposed another value
	Contradicts  = "contradicts"   // a published schedule has another time for the ceremony, or for another source's item
	OverCapacity = "over_capacity" // there are more guests than the venue has room for
)

// Conflict is a disagreement about a fact, for the planner to look into.
type Conflict struct {
	Fact        string    `json:"fact"`
	Kind        string    `json:"kind" enum:"overwritten,disputed,over_capacity,contradicts"`
	Value       string    `json:"value" doc:"The current value."`
	Source      string    `json:"source"`
	OtherValue  string    `json:"otherValue" doc:"The value that was replaced or proposed, or the capacity."`
	OtherSource string    `json:"otherSource"`
	At          time.Time `json:"at"`
	Participant string    `json:"participant,omitempty" doc:"The participant who has moved or cancelled the wedding, or proposed the other value."`

	author string // see Claim.Author
	other  string // for an item, the value that OtherValue describes
}

// ConflictKey identifies a conflict by its kind and its two values, so that a dismissed conflict returns if either value changes.
func ConflictKey(c Conflict) string { return Hash(fmt.Sprint(c.Kind, " ", c.Value, " ", c.OtherValue)) }

// ConflictAuthor returns the key of the supplier who has caused a conflict, or "".
func ConflictAuthor(c Conflict) string { return c.author }

// OtherClaimValue returns a conflict's other value, as it would be in a claim.
func OtherClaimValue(c Conflict) string { return cmp.Or(c.other, c.OtherValue) }

// Conflict returns the conflict about a fact, without its participant. clash returns a contradiction within the run sheet or nil,
// and describe puts the value of an item into words.
func (fs Set) Conflict(name string, clash func() *Conflict, describe func(name, value string) string) (Conflict, bool) {
	f := fs[name]
	if f == nil || IsList(name) {
		return Conflict{}, false
	}
	current := f.Current()
	if name == Status {
		current.Value = fs.Status()
	}
	guests, room := ParseCount(current.Value), ParseCount(fs[Capacity].Current().Value)
	c := Conflict{Fact: name, Kind: Overwritten}
	var other Claim
	overCapacity := guests != nil && room != nil && *guests > *room
	switch {
	case name == GuestCount && overCapacity:
		c.Kind, other = OverCapacity, fs[Capacity].Current()
	case fs.Proposed(name):
		c.Kind = Disputed
		c.author = f.Dissent.Author
		other = *f.Dissent
	default:
		if name == Schedule {
			if found := clash(); found != nil {
				return *found, true
			}
		}
		var ok bool
		current, other, ok = fs.overwritten(name)
		replacedByList := IsSchedulePart(name) && fs[Schedule].Current().Stamp.After(current.Stamp)
		if !ok || name == Delay || replacedByList {
			return Conflict{}, false
		}
		c.author = current.Author
	}
	c.Value = current.Value
	c.Source = current.Source
	c.OtherValue = other.Value
	c.OtherSource = other.Source
	if IsSchedulePart(name) {
		c.other = c.OtherValue
		c.Value = describe(name, c.Value)
		c.OtherValue = describe(name, c.OtherValue)
	}
	c.At = LaterClaimTime(current, other)
	return c, true
}

// overwritten returns the claim that changed a fact and the claim that it replaced, if their sources disagree. A claim
// that repeats the value has not changed it.
func (fs Set) overwritten(name string) (change, replaced Claim, ok bool) {
	run, earlier := fs.SplitClaims(name)
	unusedStart := IsDecisive(name) && name != Status && name != fs.StartFact()
	if len(run) == 0 || unusedStart {
		return Claim{}, Claim{}, false
	}
	change = run[len(run)-1]
	if !slices.ContainsFunc(run, byPlanner) && IsDecisive(name) { // all of a supplier's changes in a row count as one
		if at := slices.IndexFunc(earlier, byPlanner); at >= 0 {
			return change, earlier[at], !Same(name, earlier[at].Value, change.Value)
		}
		if name == Status {
			return change, Claim{Value: Planned, Source: "api"}, change.Value == Cancelled
		}
	}
	firstValue := len(earlier) == 0 || earlier[0].Source == ImportSource || earlier[0].Source == assumedSource
	if firstValue || change.Author != "" && slices.ContainsFunc(run, byPlanner) {
		return Claim{}, Claim{}, false
	}
	return change, earlier[0], !slices.ContainsFunc(run, func(c Claim) bool { return c.Source == earlier[0].Source })
}
