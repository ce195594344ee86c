package node_test

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
)

var agencySeeds = flag.Uint64("agency.seeds", 2, "the number of sequences that TestAnAgencyHasNoEffectOnAnother runs")

const (
	sharedCeiling = 40 // mails a day at the installation's account
	randomSteps   = 20 // in addition to one of each operation
)

// Everything that the agency rose writes has the word Thorn, and everything that lily writes has Pond. They share a mail account,
// the product's supplier 42, a florist's address, a colleague's address and their short IDs.
func TestAnAgencyHasNoEffectOnAnother(t *testing.T) {
	t.Parallel()
	for seed := range *agencySeeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			n := openNeighbors(t, seed)
			before := n.lilysView()
			for _, operation := range n.sequence() {
				n.run(operation)
				if t.Failed() {
					return // the output ends with the step that failed
				}
			}
			n.product.flush()
			n.wantLilysView("after rose's steps", before)
			n.wantLilyServed(52)
			n.product.wantTexts("rose's system", n.roseSystem.received(), "Thorn", "!Pond", "!Noor")
			n.product.wantTexts("the product's wedding", n.product.get("weddings/r1").text, `"id":"r1"`, `"agency":"rose"`)

			before = n.lilysView()
			n.product.call("POST /api/agencies/rose/erase", `{}`)
			n.wantLilysView("after rose's erasure", before)
			n.wantLilyServed(53)
			n.product.wantTexts("the log", n.product.everythingStored(), "!Thorn", "!agency.rose.", "!agency:rose:", "!rose.test", "Pond comment")
		})
	}
}

// neighbors are two agencies on one node.
type neighbors struct {
	product, rose, lily    agency
	roseSystem, lilySystem *inbox
	lilysPortal            func() bool
	lilysPlanner           browser

	random  *rand.Rand
	callers map[string]agency   // rose, and the keys of her supplier and couple
	values  map[string][]string // for the placeholders in the operations
	steps   int
	codes   int // the sign-in codes that lily's planner has got
}

func openNeighbors(t *testing.T, seed uint64) *neighbors {
	t.Helper()
	product, _, _ := openAgencies(t)
	n := &neighbors{product: product, rose: product.asHeadOf("rose"), lily: product.asHeadOf("lily"), random: rand.New(rand.NewPCG(seed, 0))}
	account, _ := product.Registry.Lookup("email")
	limited := account.Integration
	limited.Limits.PerDay = sharedCeiling
	_, err := product.Registry.Put(t.Context(), limited)
	product.must(err)

	n.roseSystem, n.lilySystem = n.rose.connectInbox(), n.lily.connectInbox()
	product.call("POST /api/mappings", `{"pattern":"couple:updates:*","targets":[{"integration":%q},{"integration":%q}]}`, n.roseSystem.id, n.lilySystem.id)
	for name, a := range map[string]agency{"Thorn": n.rose, "Pond": n.lily} {
		a.call("PATCH /api/weddings/7", `{"couple":"%s couple","start":%q}`, name, a.day(20+len(name)))
		a.call("PUT /api/weddings/7/participants/1", `{"name":"%s Ida","email":"ida@flowers.test"}`, name)
	}
	for _, id := range []string{"r1", "l1"} {
		product.call("PUT /api/weddings/"+id+"/participants/42", `{"name":"Kim","email":"kim@cakes.test"}`)
		product.awaitRowOf(id, tracking.Delivered)
	}
	product.declineWith("agency.rose.7", "Thorn comment", "pia@rose.test")
	product.declineWith("agency.lily.7", "Pond comment", "uma@lily.test")
	n.lilysPortal = n.lily.portalSession("agency.lily.1")
	_, n.lilysPlanner = product.colleague("jo", "planner", "lily")
	n.prepareOperations()
	n.wantLilyServed(51)
	return n
}

// wantLilyServed moves one of lily's weddings, and checks that her supplier, her system and her sign-in codes are reached.
func (n *neighbors) wantLilyServed(days int) {
	n.lily.t.Helper()
	place := fmt.Sprint("Pond ", days)
	n.lily.call("PATCH /api/weddings/l1", `{"start":%q,"place":%q}`, n.lily.day(days), place)
	n.product.awaitMail("kim@cakes.test", place)
	n.product.visitor()("/admin/sign-in/email", "email", "jo@lindenhof.test")
	n.codes++
	n.product.nthCode("jo@lindenhof.test", n.codes)
	testnode.Expect(n.product.Node, "the end of lily's deliveries", func() (string, bool) {
		rows := n.lily.get("weddings/l1/recipients").text + n.lily.get("weddings/7/recipients").text
		waiting := n.lily.get("deliveries/waiting").text // a spare delivery leaves no row pending
		finished := !strings.Contains(rows, `"pending"`) && !strings.Contains(waiting, `"weddingId"`)
		return rows + waiting, finished && strings.Contains(n.lilySystem.received(), place)
	})
}

// movingFields change with time, and with any event in the log.
var movingFields = regexp.MustCompile(`,"lastUsedAt":"[^"]*"|"offset":\d+`)

// lilysView returns what lily can read, and what was sent to her or in her name.
func (n *neighbors) lilysView() map[string]string {
	view := map[string]string{
		"system":   n.lilySystem.received(),
		"sessions": fmt.Sprint(n.lilysPortal(), isSignedIn(n.lilysPlanner)),
		"mails": strings.Join(slices.DeleteFunc(n.product.mailsTo("@"), func(mail string) bool {
			return !strings.Contains(mail, "Lily Events") && !strings.Contains(mail, "lily.test") && !strings.Contains(mail, "Pond")
		}), "\n"),
	}
	paths := []string{"weddings", "contacts", "integrations", "mappings", "keys", "settings", "dead-letters", "deliveries/waiting"}
	for _, id := range []string{"l1", "agency.lily.7"} {
		for _, part := range []string{"", "/participants", "/recipients", "/history", "/remarks", "/schedule"} {
			paths = append(paths, "weddings/"+id+part)
		}
		paths = append(paths, "channels/wedsync:planner:agency:lily:"+id+"/history")
	}
	for _, path := range append(paths, "channels/couple:updates:agency.lily.7/history", "channels/supplier:dashboard:agency.lily.1/history") {
		_, text := n.lily.try("GET /api/"+path, "")
		view[path] = movingFields.ReplaceAllString(text, "")
	}
	return view
}

func (n *neighbors) wantLilysView(when string, want map[string]string) {
	n.lily.t.Helper()
	for part, got := range n.lilysView() {
		if got != want[part] {
			n.lily.t.Errorf("%s, lily's %s changed from\n%s\nto\n%s", when, part, want[part], got)
		}
	}
}

// inbox is a system that accepts every request.
type inbox struct {
	id, url string

	mu     sync.Mutex
	bodies []byte
}

func (a agency) connectInbox() *inbox {
	a.t.Helper()
	in := &inbox{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		in.mu.Lock()
		defer in.mu.Unlock()
		in.bodies = append(in.bodies, body...)
	}))
	a.t.Cleanup(server.Close)
	in.url = server.URL
	in.id = a.call("POST /api/integrations", `{"vendor":"webhook","category":"project-management","settings":{"url":%q,"signature":"none"}}`, in.url).ID
	return in
}

func (in *inbox) received() string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return string(in.bodies)
}
