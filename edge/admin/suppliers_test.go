package admin_test

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const suppliers = "/admin/suppliers"

// addBands stores the contacts "Band 0000" and so on, each with an address and its mapping.
func (s *season) addBands(from, to int) {
	s.t.Helper()
	var g errgroup.Group
	g.SetLimit(32)
	for i := from; i < to; i++ {
		g.Go(func() error {
			owner := map[string]string{"supplierId": fmt.Sprint("b", i*7919%10007)}
			settings := json.RawMessage(fmt.Sprintf(`{"to":"mail@band%04d.test"}`, i))
			in := event.Integration{V: event.Version, ID: fmt.Sprintf("band%04d", i), Vendor: "email", Account: "post", Owner: owner, Settings: settings}
			if _, err := s.registry.Put(s.t.Context(), in); err != nil {
				return err
			}
			m := event.Mapping{V: event.Version, ID: in.ID, Pattern: "supplier:dashboard:" + owner["supplierId"], Targets: []event.Target{{Integration: in.ID}}}
			if _, err := s.registry.PutMapping(s.t.Context(), m); err != nil {
				return err
			}
			return s.registry.Contacts.Commit(s.t.Context(), &registry.Contact{V: event.Version, Owner: owner, Name: fmt.Sprintf("Band %04d", i), Role: "music"}, nil)
		})
	}
	must(s.t, g.Wait())
}

func TestSuppliersAreSortedPagedAndSearched(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.addBands(0, 120)
	s.connect(t, "office", map[string]string{"supplierId": "9", "team": "north"})
	admin := s.signedIn(t, adminKey)
	for query, c := range map[string]struct{ shows, hides []string }{
		"":                {[]string{"122 suppliers", "Band 0000", "mail@band0049.test"}, []string{"Band 0050", "Rosa", "Previous"}},
		"page=2":          {[]string{"Band 0050", "Band 0099", "Previous"}, []string{"Band 0049", "Band 0100"}},
		"page=99":         {[]string{"Band 0100", "Rosa Müller", "Supplier 9"}, []string{"Band 0099", `rel="next"`}},
		"q=MUSIC+011":     {[]string{"Band 0011", "Band 0119"}, []string{"Band 0012", "Rosa"}},
		"q=mail@band0077": {[]string{"1 supplier<", "Band 0077"}, nil},
		"q=florist":       {[]string{"1 supplier<", "Rosa Müller"}, nil},
		"q=234-5678":      {[]string{"1 supplier<", "Rosa Müller"}, nil},
		"q=office":        {[]string{"1 supplier<", "Supplier 9"}, nil},
	} {
		page := admin.get(suppliers + "?" + query)
		page.shows(t, c.shows...)
		page.hides(t, c.hides...)
	}

	// A search must not reveal what the page would not show.
	technician := s.signedIn(t, s.key(t, access.Key{Name: "technician", Scopes: []access.Scope{access.IntegrationsRead}}))
	technician.get(suppliers).hides(t, "Band 00", "Rosa")
	technician.get(suppliers+"?q=music").shows(t, "No supplier matches")
	technician.get(suppliers+"?q=band0077").shows(t, "1 supplier<")
	band := s.signedIn(t, s.key(t, access.Key{Name: "band", Scopes: []access.Scope{access.IntegrationsRead}, Owner: map[string]string{"supplierId": "b0"}}))
	band.get(suppliers).shows(t, "1 supplier<", "mail@band0000.test")

	must(t, s.registry.Delete(t.Context(), "office"))
	admin.get(suppliers).shows(t, "121 suppliers")
}

func TestASupplierWithoutAContactIsFoundByHerNewName(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	admin := s.signedIn(t, adminKey)
	admin.get(suppliers+"?q=muller").shows(t, "Rosa Müller")
	s.planner.post(rosa+"/rename", formOf("name", "Rosa Lang", "role", "florist"), htmx()...).shows(t, "Saved")
	admin.await(suppliers+"?q=lang", "Rosa Lang")
	admin.get(suppliers+"?q=muller").shows(t, "No supplier matches")
}

func TestAddASupplierSuggestsWhatIsTyped(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.addBands(0, 30)
	s.send(http.MethodPost, "/api/contacts", `{"name":"Muse","role":"singer"}`)
	s.planner.get(annas+"/add", htmx()...).hides(t, "<option")
	s.planner.get(annas+"/add?name=muller", htmx()...).shows(t, `<option value="Rosa Müller" data-role="florist"`)
	s.planner.get(annas+"/add?name=band+0027", htmx()...).shows(t, `<option value="Band 0027" data-role="music" data-email="mail@band0027.test"`)
	many := s.planner.get(annas+"/add?name=mus", htmx()...)
	if first := `<datalist id="known"><option value="Muse"`; strings.Count(many.body, "<option") != 20 || !strings.Contains(many.body, first) {
		t.Errorf("want 20 suggestions, beginning with the name that begins with the search: %s", many.body)
	}

	// Known suppliers are recognized by name or address, even if none was suggested.
	s.planner.post(annas+"/add", formOf("name", "band 0027"), htmx()...).shows(t, "now works on this wedding")
	s.planner.post(annas+"/add", formOf("name", "The Others", "email", "MAIL@band0028.test"), htmx()...).shows(t, "now works on this wedding")
	admin := s.signedIn(t, adminKey)
	admin.await(suppliers+"?q=band0027", "Anna &amp; Jonas")
	admin.await(suppliers+"?q=band0028", "Anna &amp; Jonas")
	admin.get(suppliers).shows(t, "32 suppliers")
}

func TestATeamIsListedWithItsOwnAddress(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	nine, north := map[string]string{"supplierId": "9"}, map[string]string{"supplierId": "9", "team": "north"}
	for i, c := range []struct {
		owner    map[string]string
		name, to string
	}{{nine, "Nine Flowers", "info@blüten.test"}, {north, "North Team", "north@nine.test"}} {
		settings := json.RawMessage(fmt.Sprintf(`{"to":%q}`, c.to))
		_, err := s.registry.Put(t.Context(), event.Integration{V: event.Version, ID: fmt.Sprint("nine", i), Vendor: "email", Account: "post", Owner: c.owner, Settings: settings})
		must(t, err)
		must(t, s.registry.Contacts.Commit(t.Context(), &registry.Contact{V: event.Version, Owner: c.owner, Name: c.name}, nil))
	}
	own := s.signedIn(t, s.key(t, access.Key{Name: "nine", Scopes: []access.Scope{access.IntegrationsRead, access.ContactsRead}, Owner: nine}))
	team := own.get(suppliers + "?q=north+team")
	team.shows(t, "North Team", "north@nine.test")
	team.hides(t, "No address")

	// The team's address must not suggest the supplier, who has another.
	s.planner.get(annas+"/add?name=north@", htmx()...).hides(t, "Nine Flowers")
	s.planner.get(annas+"/add?name=info@bl%C3%BCten", htmx()...).shows(t, `<option value="Nine Flowers"`)
}

// Decoding an integration takes more than ten allocations, so their number shows whether a request decodes records that it does
// not return. The test is not parallel, because it counts those of the whole process.
func TestListsDecodeOnlyWhatTheyReturn(t *testing.T) { //nolint:paralleltest // see above
	testkit.Variant(t)
	const few, many = 150, 2000
	s := startSeason(t)
	s.book()
	admin := s.signedIn(t, adminKey)
	requests := map[string]func(){}
	for _, path := range []string{suppliers, suppliers + "?q=band0007", "/admin/supplier?owner=b0", annas + "/add", annas + "/add?name=band"} {
		requests[path] = func() { admin.get(path).shows(t, "</html>") }
	}
	for _, path := range []string{"/api/contacts", "/api/contacts?q=mail@band0007.test", "/api/integrations", "/api/integrations?after=band0010"} {
		requests[path] = func() { s.send(http.MethodGet, path, "") }
	}
	s.addBands(0, few)
	before := map[string]uint64{}
	for path, request := range requests {
		before[path] = allocations(request)
	}
	s.addBands(few, many)
	for path, request := range requests {
		limit := before[path] + 5*(many-few)
		testkit.Eventually(t, fmt.Sprintf("%s to allocate at most %d times", path, limit), func() (uint64, bool) {
			n := allocations(request)
			return n, n <= limit
		})
	}
}

// allocations returns the fewest allocations during any of several calls, which leaves out the node's background work.
func allocations(do func()) uint64 {
	fewest := uint64(math.MaxUint64)
	for range 3 {
		var before, after runtime.MemStats
		runtime.GC() // it empties the registry's cache of decoded integrations
		runtime.ReadMemStats(&before)
		do()
		runtime.ReadMemStats(&after)
		fewest = min(fewest, after.Mallocs-before.Mallocs)
	}
	return fewest
}

func TestASuppliersChatIsAnAddressAndNotASystem(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	for id, body := range map[string]string{"room": "message.text", "ledger": "wedding"} {
		_, err := s.registry.Put(t.Context(), event.Integration{
			V: event.Version, ID: id, Vendor: "webhook", Category: "tasks", Owner: map[string]string{"supplierId": "9"},
			Settings: json.RawMessage(fmt.Sprintf(`{"url":"https://x.example/","signature":"none","body":%q}`, body)),
		})
		must(t, err)
	}
	page := s.signedIn(t, adminKey).get(suppliers)
	page.shows(t, ">Chat<", "/admin/integration/ledger")
	page.hides(t, "/admin/integration/room", "No address")
}
