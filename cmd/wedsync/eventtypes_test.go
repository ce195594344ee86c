package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	api "github.com/wedsync/wedsync/edge/client"
)

// Event types from a manifest validate payloads, appear in exports, and generate TypeScript.
func TestEventTypesAreApplied(t *testing.T) {
	t.Parallel()
	told := make(chan string, 1)
	backend := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		told <- string(body)
	}))
	defer backend.Close()
	c := testConfig(t)
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	n := startNode(t, c)
	on := func(args ...string) result { return wedsync(t, append(args, "--data", c.Data, "--addr", n.URL())...) }
	write := func(text string) string {
		file := filepath.Join(t.TempDir(), "types.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	file := write(`eventTypes:
  - name: ceremony.moved
    title: Ceremony moved
    schema: {type: object, required: [to], properties: {to: {type: string}, guests: {type: integer, minimum: 1}}}
    example: {to: "16:00", guests: 80}
    check: true
integrations:
  - {id: backend, vendor: webhook, category: project-management, everybody: true, settings: {url: "` + backend.URL + `", signature: none}}
`)
	api := write(`openapi: 3.1.0
webhooks:
  tasting.booked:
    post: {summary: Tasting booked, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Tasting"}}}}}
components: {schemas: {Tasting: {type: object, properties: {courses: {type: integer, maximum: 12}}}}}
`)
	imported := wedsync(t, "event-types", "import", api)
	if imported.code != exitOK {
		t.Fatalf("%+v", imported)
	}
	for _, step := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"apply", "-y", "-f", file}, exitOK, "event-type ceremony.moved saved"},
		{[]string{"apply", "-y", "-f", file}, exitOK, "2 unchanged"},
		{[]string{"integrations", "test", "backend", "--type", "ceremony.moved"}, exitOK, "delivered"},
		{[]string{"apply", "-y", "-f", write(imported.out)}, exitOK, "event-type tasting.booked saved"},
		{[]string{"publish", "a:1", "tasting.booked", `{"courses":13}`}, exitFailed, "courses"},
		{[]string{"publish", "a:1", "ceremony.moved", `{"at":"16:00"}`}, exitFailed, "payload_mismatch"},
		{[]string{"publish", "a:1", "ceremony.moved", `{"to":"16:00"}`}, exitOK, "is in the log"},
		{[]string{"event-types"}, exitOK, "Ceremony moved"},
		{[]string{"event-types", "typescript"}, exitOK, "\"ceremony.moved\": {\n    guests?: number\n    to: string\n"},
		{[]string{"export"}, exitOK, "name: ceremony.moved"},
		{[]string{"apply", "-y", "-f", write("eventTypes:\n  - name: a.b\n    check: true\n")}, exitUsage, "line 3"},
	} {
		if got := on(step.args...); got.code != step.code || !strings.Contains(got.out+got.errors, step.says) {
			t.Errorf("%q: %+v, want %q", step.args, got, step.says)
		}
	}
	if body := <-told; !strings.Contains(body, `"guests":80`) {
		t.Errorf("the test sent %s, not the example of the type", body)
	}
}

func TestOnlyADeclaredTypeStatesFacts(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.patch(o.Client, "c1", api.WeddingChanges{GuestCount: new(120)})
	const publish = `publish couple:updates:c1 guest_list.closed {"guestCount":80}`
	o.expect("", publish, exitOK)
	o.node.Settle()
	o.expect("", "--json weddings show c1", exitOK, `"guestCount": 120`)

	o.expect("eventTypes: [{name: guest_list.closed, statesFacts: true}, {name: risk.flagged, internal: true}]", "apply --yes -f -", exitOK, "saved")
	o.expect("", "export", exitOK, "statesFacts: true", "internal: true")
	o.expect("", publish, exitOK)
	o.node.Settle()
	o.expect("", "--json weddings show c1", exitOK, `"guestCount": 80`)
}
