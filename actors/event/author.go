package event

import (
	"slices"
	"strings"
)

// OwnedBy reports whether the pattern covers the own channel of the wedding or the couple with the given name. A wildcard
// stands for the ID only in couple:updates:* and in patterns without any other word. An empty ID asks whether the pattern covers every couple.
// A pattern that spells out two [OwnerSegments], such as couple:9:42, is the own channel of neither.
func (p Pattern) OwnedBy(name WeddingName) bool {
	if len(p.segments) == 0 {
		return false
	}
	first, rest := p.segments[0], p.segments[1:]
	if first.kind == literal && first.text != string(CoupleID) && first.text != string(WeddingID) {
		return false
	}
	ids := slices.DeleteFunc(OwnerSegments(strings.Split(p.text, ":")), func(id string) bool { return !ValidSegment(id) })
	if slices.Equal(slices.Compact(ids), []string{name.ID}) {
		kindFits := first.kind != literal || name.Kind == BareID || first.text == string(name.Kind)
		return kindFits || !name.IsNumber()
	}
	return (first.kind == anyRest || slices.ContainsFunc(rest, func(s segment) bool { return s.kind != literal })) &&
		!slices.ContainsFunc(rest, func(s segment) bool { return s.kind == literal && s.text != "updates" })
}

// RefusalError says why an update is not accepted, and what to do about it.
type RefusalError struct {
	Forbidden bool // its sender may not make it, whatever it says
	Reason    string
}

func (e *RefusalError) Error() string { return e.Reason }
