package api_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/api/apitest"
	"github.com/wedsync/wedsync/edge/problem"
)

func TestCheckerFindsResponsesThatContradictTheDocument(t *testing.T) {
	t.Parallel()
	const plain = "application/json"
	for _, c := range []struct {
		path              string
		status            int
		media, body, want string
	}{
		{"mappings", 200, plain, `{"items":[]}`, "<nil>"},
		{"integrations/health", 200, plain, `{"items":[]}`, "<nil>"},
		{"mappings", 200, plain, `{"items":null}`, "want array"},
		{"mappings", 200, plain, `{}`, "missing property"},
		{"mappings", 200, plain, `{"items":[],"total":0}`, "'total' not allowed"},
		{"mappings", 202, plain, `{"items":[]}`, "status is not documented"},
		{"mappings", 500, "text/plain", `oops`, "media type"},
		{"mappings/m", 200, plain, `{}`, "ETag"},
		{"secrets", 200, plain, `{}`, "operation is not documented"},
		{"secrets", 404, problem.ContentType, `{}`, "missing properties"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(problem.RequestIDHeader, "r1")
			w.Header().Set("Content-Type", c.media)
			w.WriteHeader(c.status)
			io.WriteString(w, c.body)
		}))
		var checker apitest.Checker
		checker.Watch(server.Client().Transport)
		got := (&node{url: server.URL, client: server.Client()}).do(t, "GET", "/api/"+c.path, "")
		server.Close()
		if got.body != c.body || !strings.Contains(fmt.Sprint(checker.Err()), c.want) {
			t.Errorf("%+v: got %s and %v", c, got.body, checker.Err())
		}
	}
}

func TestDocumentAllowsNullOnlyWhereItClears(t *testing.T) {
	t.Parallel()
	text, err := api.OpenAPI()
	must(t, err)
	var document, body any
	must(t, json.Unmarshal(text, &document))
	compiler := jsonschema.NewCompiler()
	must(t, compiler.AddResource("mem:///api", document))
	for _, c := range []struct {
		path, body string
		valid      bool
	}{
		{"", `{"room":null,"guestCount":null,"items":{"toast":null}}`, true},
		{"", `{"couple":null}`, false},
		{"", `{"status":null}`, false},
		{"~1schedule", `{"items":{"toast":null}}`, true},
		{"~1schedule~1{item}", `{"note":null,"duration":null}`, true},
	} {
		schema, err := compiler.Compile("mem:///api#/paths/~1api~1weddings~1{id}" + c.path + "/patch/requestBody/content/application~1json/schema")
		must(t, err)
		must(t, json.Unmarshal([]byte(c.body), &body))
		if err := schema.Validate(body); (err == nil) != c.valid {
			t.Errorf("%s: %v", c.body, err)
		}
	}
}
