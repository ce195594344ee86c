// Package signs draws the icon that each vendor's adapter declares, so that users can find their system at a glance.
package signs

import (
	"cmp"
	"fmt"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/internal/vendors"
)

// waves is the picture for a vendor without an icon.
const waves = "M5 8a8 8 0 000 8M8.500 10a4 4 0 000 4M15.500 10a4 4 0 010 4M19 8a8 8 0 010 8M12 12h.01"

// Of returns a vendor's icon. Screen readers ignore it, so the caller must show the vendor's name next to it.
func Of(vendor string) templ.Component {
	icon := vendors.Describe(vendor).Icon
	return templ.Raw(fmt.Sprintf(`<svg class="sign" viewBox="0 0 32 32" width="32" height="32" aria-hidden="true" focusable="false">`+
		`<rect width="32" height="32" rx="7" fill="%s"/><path transform="translate(4 4)" d="%s" fill="none" stroke="#fff" stroke-width="1.8" stroke-linecap="round" stroke-linejoin="round"/></svg>`,
		cmp.Or(icon.Color, "#66758a"), cmp.Or(icon.Picture, waves)))
}
