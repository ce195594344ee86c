package portal

import (
	"encoding/hex"
	"fmt"
	"math"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/edge/problem"
)

// color is an sRGB color.
type color [3]uint8

// The backgrounds that give text in the planner's color the least contrast, in each theme.
var (
	lightGround = color{0xf0, 0xf2, 0xf5}
	darkGround  = color{0x20, 0x25, 0x2d}
)

// readable is the minimum contrast ratio for text (WCAG 2.2, 1.4.3).
const readable = 4.5

// colorsURL returns the path of the style sheet for a color such as #2858b8.
func colorsURL(color string) string {
	return "/portal/colors/" + strings.ToLower(strings.TrimPrefix(color, "#")) + ".css"
}

// serveColors serves a style sheet that sets the planner's color. The content security policy forbids inline
// styles.
func serveColors(w http.ResponseWriter, r *http.Request) {
	raw, err := hex.DecodeString(strings.TrimSuffix(r.PathValue("color"), ".css"))
	if err != nil || len(raw) != len(color{}) {
		problem.Write(w, r, problem.New(problem.NotFound, "invalid color; use six hex digits, such as 2858b8.css"))
		return
	}
	setImmutable(w, "text/css; charset=utf-8")
	wanted := color(raw)
	_, _ = fmt.Fprintf(w, ":root{--accent:light-dark(%s,%s)}\n", wanted.on(lightGround, color{}), wanted.on(darkGround, color{255, 255, 255}))
}

// on mixes just enough of other into c to make it readable on the background ground.
func (c color) on(ground, other color) color {
	const steps = 40
	for i := range steps {
		if mixed := c.mix(other, float64(i)/steps); mixed.contrast(ground) >= readable {
			return mixed
		}
	}
	return other
}

func (c color) mix(other color, part float64) (mixed color) {
	for i := range c {
		mixed[i] = uint8(math.Round(float64(c[i])*(1-part) + float64(other[i])*part))
	}
	return mixed
}

// contrast returns the contrast ratio as defined by WCAG 2.2.
func (c color) contrast(other color) float64 {
	a, b := c.luminance(), other.luminance()
	return (max(a, b) + 0.05) / (min(a, b) + 0.05)
}

func (c color) luminance() float64 {
	linear := func(v uint8) float64 {
		s := float64(v) / 255
		if s <= 0.04045 {
			return s / 12.92
		}
		return math.Pow((s+0.055)/1.055, 2.4)
	}
	return 0.2126*linear(c[0]) + 0.7152*linear(c[1]) + 0.0722*linear(c[2])
}

func (c color) String() string { return fmt.Sprintf("#%02x%02x%02x", c[0], c[1], c[2]) }
