package node_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

const delegatingScopes = "weddings:read weddings:write keys:write portals:write integrations:read integrations:write secrets:write"

// openHalls returns the product. The band plays at the weddings h1 and h2, and the hall "north" hosts h2 and h3.
func openHalls(t *testing.T) agency {
	t.Helper()
	product := openAgency(t, letSuppliersDecide)
	for _, id := range []string{"h1", "h2", "h3"} {
		product.call("PATCH /api/weddings/"+id, `{"couple":"Couple %s","start":%q,"place":"Boathouse"}`, id, product.day(20))
	}
	for _, id := range []string{"h1", "h2"} {
		product.call("PUT /api/weddings/"+id+"/participants/band", `{}`)
	}
	for _, id := range []string{"h2", "h3"} {
		product.call("PUT /api/weddings/"+id+"/participants/hall", `{"owner":{"hall":"north"},"channels":["halls:north"]}`)
	}
	return product
}

func (a agency) delegating(owner string) agency {
	a.t.Helper()
	return a.withKey(delegatingScopes, `,"channels":["desk:news"],"owner":{`+owner+`}`)
}

// couplesIn returns the IDs of the weddings of openHalls that a text mentions.
func couplesIn(text string) string {
	var ids []string
	for _, id := range []string{"h1", "h2", "h3"} {
		if strings.Contains(text, "Couple "+id) {
			ids = append(ids, id)
		}
	}
	return strings.Join(ids, " ")
}

// portalOf opens a new link for an owner. It returns the first page and the path of the calendar.
func (a agency) portalOf(owner string) (page, feed string) {
	a.t.Helper()
	var link struct{ URL string }
	a.must(json.Unmarshal([]byte(a.call("POST /api/portal-links", `{"channels":["desk:news"],"owner":{%s}}`, owner).text), &link))
	u, err := url.Parse(link.URL)
	a.must(err)
	visit := a.visitor()
	visit(u.Path, "link", u.Query().Get("link"))
	_, page = visit("/portal")
	_, calendar := visit("/portal/calendar")
	return page, regexp.MustCompile(`/portal/calendars/[\w.-]+\.ics`).FindString(calendar)
}

// moveByWebhook creates an integration for an owner, whose webhook then states a place for each wedding.
func (a agency) moveByWebhook(owner, place string, weddings ...string) {
	a.t.Helper()
	const secret = "the-secret-of-a-booking-system"
	id := a.call("POST /api/integrations", `{"vendor":"webhook","category":"bookings","channel":"desk:news","owner":{%s},
		"settings":{"url":%q,"signature":"none","verify_header":"X-Signature"}}`, owner, a.URL()).ID
	a.call("PUT /api/integrations/"+id+"/secrets", `{"webhook":%q}`, secret)
	for _, couple := range weddings {
		body := fmt.Sprintf(`{"type":"timeline.updated","data":{"coupleId":%q,"venue":%q,"ceremonyTime":%q}}`, couple, place, a.day(20))
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write([]byte(body))
		req, err := http.NewRequestWithContext(a.t.Context(), http.MethodPost, a.hook("webhook", id), strings.NewReader(body))
		a.must(err)
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
		res, err := a.Client().Do(req)
		a.must(err)
		a.must(res.Body.Close())
	}
}

func TestAFurtherOwnerVariableOnlyNarrowsAccess(t *testing.T) {
	t.Parallel()
	product := openHalls(t)
	product.call("PUT /api/mappings/desks", `{"pattern":"unused:{desk}","targets":[{"category":"desks"}]}`)
	for i, c := range []struct{ creator, owner, want string }{
		{`"hall":"north"`, `"hall":"north","supplierId":"band"`, "h2 h3"},
		{`"supplierId":"band"`, `"hall":"north","supplierId":"band"`, "h1 h2"},
		{`"supplierId":"band"`, `"supplierId":"band","teamId":"brass"`, "h1 h2"},
		{`"supplierId":"band"`, `"supplierId":"band","coupleId":"h1"`, "h1"},
		{`"supplierId":"band"`, `"supplierId":"band","coupleId":"h3"`, ""},
		{`"weddingId":"nobody"`, `"weddingId":"nobody","coupleId":"h1"`, ""},
		{`"supplierId":"agency.rose.1"`, `"supplierId":"agency.rose.1","hall":"north"`, ""},
		// The product creates these. Early releases stored what an owner created in the same way.
		{``, `"supplierId":"band","desk":"news"`, "h1 h2"},
		{``, `"supplierId":"band","coupleId":"h2"`, "h2"},
		{``, `"supplierId":"band","venueId":"5"`, ""},
		// This is last, because the couple's webhook makes the channel that all of these share one of their wedding's.
		{`"coupleId":"h3"`, `"supplierId":"band","coupleId":"h3"`, "h3"},
	} {
		creator, place := product, fmt.Sprint("Tent ", i)
		if c.creator != "" {
			creator = product.delegating(c.creator)
		}
		key, seen := creator.delegating(c.owner), map[string]string{}
		seen["list"] = key.get("weddings").text
		page, feed := creator.portalOf(c.owner)
		seen["portal"] = page
		_, seen["calendar"] = product.visitor()(feed)
		creator.moveByWebhook(c.owner, place, "h1", "h2", "h3")
		seen["webhook"], seen["patch"] = "", ""
		for _, id := range []string{"h1", "h2", "h3"} {
			if w := product.get("weddings/" + id); w.Place == place {
				seen["webhook"] += w.Couple
			}
			_, patched := key.try("PATCH /api/weddings/"+id, `{"room":%q}`, place)
			seen["patch"] += patched
		}
		for way, text := range seen {
			if got := couplesIn(text); got != c.want {
				t.Errorf("{%s} creates {%s}: its %s reaches %q, want %q", c.creator, c.owner, way, got, c.want)
			}
		}
	}
}

func TestOwnersWhoAddEachOthersVariablesShareNothing(t *testing.T) {
	t.Parallel()
	const both = `"hall":"north","supplierId":"band"`
	product := openHalls(t)
	hall, band := product.delegating(`"hall":"north"`), product.delegating(`"supplierId":"band"`)
	_, feed := hall.portalOf(both)
	band.portalOf(both)
	if _, calendar := product.visitor()(feed); strings.Contains(calendar, "Couple h1") {
		t.Errorf("the hall's calendar is %s", calendar)
	}
	band.moveByWebhook(both, "")
	if got := hall.delegating(both).get("integrations"); len(got.Items) != 0 {
		t.Errorf("the hall sees %s", got.text)
	}
	if got := band.delegating(both).get("integrations"); len(got.Items) != 1 {
		t.Errorf("the band sees %s", got.text)
	}
}

func TestAnOwnersMappingCannotMakeHerSomebodyElse(t *testing.T) {
	t.Parallel()
	product := openHalls(t)
	for _, c := range []struct{ owner, pattern, channel, want string }{
		{`"hall":"north"`, "halls:north:{coupleId}", "halls:north:h1", "Boathouse"},
		{`"hall":"east","coupleId":"h1"`, "halls:east:{coupleId}", "halls:east:h1", "Boathouse"},
		{`"hall":"south"`, "halls:south:{supplierId}:{coupleId}", "halls:south:band:h1", "Boathouse"},
		{`"supplierId":"band"`, "supplier:band:{coupleId}", "supplier:band:h1", "Tent"},
	} {
		prefix, _, _ := strings.Cut(c.pattern, "{")
		key := product.withKey("integrations:write mappings:write channels:publish deliveries:read", `,"channels":["`+prefix+`**"],"owner":{`+c.owner+`}`)
		id := key.call("POST /api/integrations", `{"vendor":"webhook","category":"bookings","disabled":true,"settings":{"url":%q}}`, key.URL()).ID
		key.call("POST /api/mappings", `{"pattern":%q,"targets":[{"integration":%q}]}`, c.pattern, id)
		status, _ := key.try("POST /api/channels/"+c.channel+"/publish", `{"type":"timeline.updated","payload":{"venue":"Tent","ceremonyTime":%q}}`, key.day(20))
		if got := product.get("weddings/h1").Place; got != c.want || (status == http.StatusForbidden) != (got != "Tent") {
			t.Errorf("after %d for an event on %s, the wedding is at %s, want %s", status, c.channel, got, c.want)
		}
	}
}
