// Package signs draws a small icon for each vendor, so that users can find their system at a glance. The picture
// shows the kind of system, and the color identifies the vendor. The icons are original drawings, not logos.
package signs

import (
	"cmp"
	"fmt"

	"github.com/a-h/templ"
)

// Pictures are stroked SVG paths on a 24 by 24 grid.
const (
	envelope  = "M4 6.500h16v11H4zM4 7l8 6 8-6"
	bubble    = "M4 5h16v11h-9l-4 4v-4H4zM8 10.500h8"
	bubbles   = "M3.500 4h11v8H9l-3 3v-3H3.500zM17 8.500h3.500v8H18v3l-3-3h-4v-1"
	phone     = "M7.500 3h9v18h-9zM11 18h2"
	camera    = "M3.500 7.500H8l1.500-2.500h5L16 7.500h4.500v11h-17zM15.500 12.500a3.500 3.500 0 11-7 0 3.500 3.500 0 017 0z"
	house     = "M3.500 11.500L12 4l8.500 7.500M6 10v10h12V10M10 20v-5.500h4V20"
	clipboard = "M6 5h12v16H6zM9.500 3h5v4h-5zM9 13.500l2.200 2.200L15.500 11"
	tent      = "M12 3v3M12 6c-1.500 4-5 6-8.500 7h17C17 12 13.500 10 12 6zM5.500 13v7M18.500 13v7"
	plug      = "M9 3v5M15 3v5M6 8h12v3a6 6 0 01-12 0zM12 17v4"
	waves     = "M5 8a8 8 0 000 8M8.500 10a4 4 0 000 4M15.500 10a4 4 0 010 4M19 8a8 8 0 010 8M12 12h.01"
)

type sign struct{ colour, picture string }

// icons maps each vendor to its icon. Every color has a contrast of at least 3:1 with white and with both the
// light and the dark page background (WCAG 1.4.11).
var icons = map[string]sign{
	"email":         {"#3b6fd4", envelope},
	"eventplanning": {"#a86a10", clipboard},
	"irisworks":     {"#6b62d6", camera},
	"partyrental":   {"#cc4238", tent},
	"shootq":        {"#c2571a", camera},
	"slack":         {"#c9417f", bubbles},
	"sms":           {"#7d7a1c", phone},
	"studiocloud":   {"#1c7fa6", camera},
	"tripleseat":    {"#8f55cf", house},
	"venuemaster":   {"#2c8a4b", house},
	"vsco":          {"#976a4a", camera},
	"webhook":       {"#66758a", plug},
	"whatsapp":      {"#0f8577", bubble},
}

// Of returns a vendor's icon. Screen readers ignore it, so the caller must show the vendor's name next to it.
func Of(vendor string) templ.Component {
	s := icons[vendor]
	return templ.Raw(fmt.Sprintf(`<svg class="sign" viewBox="0 0 32 32" width="32" height="32" aria-hidden="true" focusable="false">`+
		`<rect width="32" height="32" rx="7" fill="%s"/><path transform="translate(4 4)" d="%s" fill="none" stroke="#fff" stroke-width="1.8" stroke-linecap="round" stroke-linejoin="round"/></svg>`,
		cmp.Or(s.colour, "#66758a"), cmp.Or(s.picture, waves)))
}
