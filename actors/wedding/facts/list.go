package facts

import (
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

// isPartial returns Claim.Partial for a new value of a fact.
func isPartial(name, value string) bool { return (name == Schedule || IsList(name)) && value != "" }

// WholeList returns the newest claim of Schedule that has replaced the whole run sheet, or the zero Claim.
func (fs Set) WholeList() Claim {
	if fs[Schedule] == nil {
		return Claim{}
	}
	return collect.First(fs[Schedule].Claims, func(c Claim) bool { return !c.Partial })
}

// keepWholeList restores the claim that WholeList has returned, because the items that it has removed would come back without it.
func (fs Set) keepWholeList(whole Claim) {
	if f := fs[Schedule]; whole != (Claim{}) && !slices.Contains(f.Claims, whole) {
		f.Claims = append(f.Claims, whole)
		slices.SortFunc(f.Claims, func(a, b Claim) int { return b.Stamp.Compare(a.Stamp) })
	}
}
