package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

var (
	recipeChats   = []string{"teams", "google-chat", "telegram", "discord"}
	recipeRecords = []string{"outlook", "salesforce", "hubspot", "airtable", "notion"}
)

const recipeFolder = "../../docs/recipes/"

// readRecipe returns a recipe with its hosts moved to a test server, and with the given secret.
func readRecipe(t *testing.T, id, server, secret string) string {
	t.Helper()
	text, err := os.ReadFile(recipeFolder + id + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	local := strings.ReplaceAll(string(text), "url: https://", "url: "+server+"/")
	return regexp.MustCompile(`\{env: \w+\}`).ReplaceAllLiteralString(local, strconv.Quote(secret))
}

func TestEveryRecipeIsTestedAndListed(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/integrate/recipes.md")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, id := range slices.Concat(recipeChats, recipeRecords, []string{"caldav", "mapping"}) {
		want = append(want, recipeFolder+id+".yaml")
		if !strings.Contains(string(page), "(../recipes/"+id+".yaml)") {
			t.Errorf("the page does not link to %s.yaml", id)
		}
	}
	slices.Sort(want)
	if got, err := filepath.Glob(recipeFolder + "*.yaml"); err != nil || !slices.Equal(got, want) {
		t.Errorf("the recipes are %v, %v; the tests know %v", got, err, want)
	}
}

// product is a desk with a key for the weddings' API.
type product struct {
	*desk
	key string
}

// newProduct starts a node that may call local servers, with the recipes' mapping.
func newProduct(t *testing.T, change ...func(*node.Config)) product {
	t.Helper()
	c := testConfig(t, change...)
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	d := &desk{t: t, node: startNode(t, c)}
	var made struct{ Key string }
	d.read(&made, "keys", "create", "product", "--scope=weddings:write,weddings:read")
	d.do("apply", "-y", "-f", recipeFolder+"mapping.yaml")
	return product{d, made.Key}
}

// step sends a request such as "PATCH c1" about a wedding, lets its deliveries arrive, and returns the response.
func (p product) step(request, body string) (response string) {
	p.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	var status int
	p.node.Do(func() {
		status, response = p.asks(method, "/api/weddings/"+path, "", "application/json", body, http.Header{"Authorization": {"Bearer " + p.key}})
	})
	if status >= http.StatusMultipleChoices {
		p.t.Fatalf("%s: %d %s", request, status, response)
	}
	p.node.Flush()
	return response
}

// book creates the wedding c1, with the supplier 42.
func (p product) book() {
	p.t.Helper()
	p.step("PATCH c1", `{"couple":"Nora & Sam","start":"2024-06-12T15:00:00+02:00","end":"2024-06-12T23:00:00+02:00","place":"Old Mill"}`)
	p.step("PUT c1/participants/42?notify=true", `{"name":"Lea"}`)
}

// wantOne checks that there is one text, which has each part and none that begins with "!".
func (p product) wantOne(what string, texts []string, parts ...string) {
	p.t.Helper()
	if len(texts) != 1 {
		p.t.Errorf("%s: %q, want one with %q", what, texts, parts)
		return
	}
	for _, part := range parts {
		if text, absent := strings.CutPrefix(part, "!"); strings.Contains(texts[0], text) == absent {
			p.t.Errorf("%s: want %s in %s", what, part, texts[0])
		}
	}
}

// wantPrinted checks a command's output as wantOne does.
func (p product) wantPrinted(command string, parts ...string) {
	p.t.Helper()
	got := p.run(strings.Fields(command)...)
	p.wantOne(command, []string{got.out + got.errors}, parts...)
}

// applyRecipes applies, tests and previews every recipe except CalDAV's, which has a test of its own. It changes only the hosts and the secrets.
func (p product) applyRecipes(systems *recipeSystems) {
	p.t.Helper()
	for _, id := range slices.Concat(recipeChats, recipeRecords) {
		p.do("apply", "-y", "-f", p.manifest(readRecipe(p.t, id, systems.url, recipeSecret)))
		p.wantPrinted("integrations test "+id, "delivered")
		const moved = `{"coupleId":"c9","coupleName":"Ida","ceremonyTime":"2024-06-12"}`
		p.wantPrinted("integrations preview "+id+" supplier:dashboard:42 timeline.updated "+moved, systems.url, "Ida", "!"+recipeSecret)
	}
}

func TestRecipes(t *testing.T) {
	t.Parallel()
	p, systems := newProduct(t), startRecipeSystems(t)
	wantChats := func(parts ...string) {
		t.Helper()
		for _, chat := range recipeChats {
			p.wantOne(chat, systems.takeShown(chat), parts...)
		}
	}
	wantRecords := func(parts ...string) {
		t.Helper()
		for _, system := range recipeRecords {
			p.wantOne(system, systems.held(system), parts...)
		}
	}
	p.applyRecipes(systems)
	wantChats("[TEST] Amélie & Jonas")
	wantRecords("Amélie & Jonas")

	systems.change(func() {
		clear(systems.records)
		systems.losing = map[string]bool{"outlook": true, "notion": true}
	})
	p.book()
	wantChats("Nora & Sam, 12 Jun", "15:00", "Old Mill")
	wantRecords("Nora & Sam", "Old Mill")

	if err := p.node.Close(); err != nil {
		t.Fatal(err)
	}
	p.node.StartAgain()
	systems.change(func() { clear(systems.tokens) })
	p.step("PATCH c1", `{"start":"2024-06-12T16:00:00+02:00"}`)
	wantChats("Nora & Sam, 12 Jun. Ceremony: 16:00 (was 15:00)")
	wantRecords("Nora & Sam", "!T15:00", "!T13:00")

	const markup = `*Barn* & _loft_ [2](x) <users/all> @everyone \ ~3~`
	systems.change(func() { clear(systems.records) })
	p.step("PATCH c1", fmt.Sprintf(`{"place":%q}`, markup))
	wantChats(markup)
	wantRecords("Nora & Sam", markup)

	p.step("PATCH c1", `{"status":"cancelled"}`)
	wantChats("Nora & Sam, 12 Jun. Wedding cancelled")
	wantRecords("Nora & Sam", "cancelled")
	if rows := p.step("GET c1/recipients", ""); strings.Count(rows, `"state":"delivered"`) != 1+len(recipeRecords) { // the chats share her row
		t.Errorf("a row is not delivered: %s", rows)
	}

	p.step("PATCH c1", `{"status":"planned","start":"2024-07-06"}`)
	wantChats("New date: Saturday 6 July", "The wedding is back on")
	wantRecords("2024-07-06", "!cancelled")

	p.step("DELETE c1/participants/42?notify=true", "")
	wantChats("Nora & Sam", "You are no longer needed")
	for _, system := range recipeRecords[1:] {
		p.wantOne(system, systems.held(system), "Nora & Sam", "removed")
	}
	if left := systems.held("outlook"); len(left) > 0 {
		t.Errorf("the calendar has %q", left)
	}

	p.step("PUT c1/participants/42?notify=true", `{"name":"Lea"}`)
	wantChats("Nora & Sam, 6 Jul", "!no longer")
	wantRecords("Nora & Sam", "!removed")
	p.wantPrinted("dead --json", `"items": []`)
}

func TestApplyPointsOutMistypedPlaceholders(t *testing.T) {
	t.Parallel()
	p := newProduct(t)
	address := "https://crm.example.com/" + strings.Repeat("jobs/", 20)
	apply := func(settings string, parts ...string) {
		t.Helper()
		const manifest = `integrations: [{id: crm, vendor: webhook, category: crm, everybody: true, secrets: {url_secret: k}, settings: {signature: none, %s}}]`
		got := p.run("apply", "-y", "-f", p.manifest(fmt.Sprintf(manifest, settings)))
		p.wantOne(settings, []string{got.out + got.errors}, parts...)
	}
	mistyped := `url: "` + address + `{secret}/{weddingID}"`
	apply(mistyped+`, success: "status == 200"`, "write {weddingId}", "!crm saved")
	apply(mistyped, "warning: crm: settings.url contains {weddingID}", "crm saved")
	apply(`url: "`+address+`{secret}/{weddingId}"`, `{weddingID}" -> …`, `{weddingId}"`, "!settings.url contains")
}
