package portal_test

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/portal"
)

func TestALinkOpensThePageOnce(t *testing.T) {
	t.Parallel()
	n := start(t)
	link := n.link(t, `{"owner":{"supplierId":"42"},"name":"Die Hochzeitsplaner","language":"de-AT","color":"#2858b8","logo":"https://planner.example/logo.svg"}`)
	alice, other := n.browser(t), n.browser(t)
	if a := alice.get(home); a.status != http.StatusUnauthorized || !strings.Contains(a.body, "open this page again") {
		t.Errorf("without a link: %d %s", a.status, a.body)
	}
	path := strings.TrimPrefix(link, n.url)
	for range 2 { // a GET does not redeem the link
		alice.get(path).shows(t, `name="link"`)
	}
	if a := alice.enter(link); a.status != http.StatusSeeOther {
		t.Fatalf("entering: %d %s", a.status, a.body)
	}
	a := alice.get(home)
	a.shows(t, `<html lang="de">`, "Mitteilungen", `alt="Die Hochzeitsplaner"`, "/portal/colors/2858b8.css")
	if policy := a.header.Get("Content-Security-Policy"); !strings.Contains(policy, "img-src 'self' https://planner.example;") || !strings.Contains(policy, "frame-ancestors 'none'") {
		t.Errorf("the policy is %s", policy)
	}
	if a := other.enter(link); a.status != http.StatusUnauthorized {
		t.Errorf("a second time: %d", a.status)
	}
	if a := alice.enter(link); a.status != http.StatusSeeOther {
		t.Errorf("reloading the link: %d", a.status)
	}
	if a := alice.do(http.MethodPost, "/portal/retry", nil, "Sec-Fetch-Site", "cross-site"); a.status != http.StatusForbidden {
		t.Errorf("sent by a page of another site: %d", a.status)
	}
	alice.get("/portal/colors/2858b8.css").shows(t, "--accent:")
	for _, path := range []string{"/portal/colors/red;}.css", "/portal/assets/none.js", "/portal/none"} {
		if a := alice.get(path); a.status != http.StatusNotFound {
			t.Errorf("%s: %d", path, a.status)
		}
	}
}

func TestNamedOriginsMayFrameThePage(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *portal.Config) { c.Frames = []string{"https://planner.example"} })
	a := n.browser(t).enter(n.link(t, `{"owner":{"supplierId":"42"}}`))
	if policy := a.header.Get("Content-Security-Policy"); !strings.Contains(policy, "frame-ancestors https://planner.example") {
		t.Errorf("the policy is %s", policy)
	}
	if c := a.header.Get("Set-Cookie"); !strings.Contains(c, "Partitioned") || !strings.Contains(c, "SameSite=None") || !strings.Contains(c, "Secure") {
		t.Errorf("the cookie is %s, which browsers do not keep in a frame", c)
	}
}

func TestAccentColorsHaveEnoughContrast(t *testing.T) {
	t.Parallel()
	const lightGround, darkGround = 0xf0f2f5, 0x20252d // the backgrounds with the least contrast
	b := start(t).browser(t)
	for _, color := range []string{"000000", "ffffff", "ffff00", "2858b8", "ff0000", "f5c6d6", "000050"} {
		var onLight, onDark int
		_, err := fmt.Sscanf(b.get("/portal/colors/"+color+".css").body, ":root{--accent:light-dark(#%x,#%x)}", &onLight, &onDark)
		must(t, err)
		if light, dark := contrast(onLight, lightGround), contrast(onDark, darkGround); light < 4.5 || dark < 4.5 {
			t.Errorf("%s: the contrast is %.2f in the light theme, and %.2f in the dark one", color, light, dark)
		}
	}
}

// contrast returns the contrast ratio of two sRGB colors, as defined by WCAG 2.2.
func contrast(a, b int) float64 {
	linear := func(channel int) float64 {
		s := float64(channel&0xff) / 255
		if s <= 0.04045 {
			return s / 12.92
		}
		return math.Pow((s+0.055)/1.055, 2.4)
	}
	luminance := func(c int) float64 { return 0.2126*linear(c>>16) + 0.7152*linear(c>>8) + 0.0722*linear(c) }
	return (max(luminance(a), luminance(b)) + 0.05) / (min(luminance(a), luminance(b)) + 0.05)
}
