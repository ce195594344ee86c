package portal

import (
	"maps"
	"slices"
)

// Limits on confirmation codes.
const (
	CodeTries    = codeTries
	CodesPerHour = codesPerHour
)

// Endpoints returns the patterns of all routes that need a guest session.
func (p *Portal) Endpoints() []string { return slices.Sorted(maps.Keys(p.pages())) }

// Readable reports whether the adjusted color has enough contrast in each theme.
func Readable(wanted [3]uint8) (light, dark bool) {
	return color(wanted).on(lightGround, color{}).contrast(lightGround) >= readable,
		color(wanted).on(darkGround, color{255, 255, 255}).contrast(darkGround) >= readable
}
