package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// tryIf sends a request with If-Match, and returns the response's status and ETag.
func (a agency) tryIf(ifMatch, request, body string) (status int, etag string) {
	a.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(a.t.Context(), method, a.URL()+path, strings.NewReader(body))
	a.must(err)
	req.Header = http.Header{"Authorization": {"Bearer " + a.key}, "Content-Type": {"application/json"}, "If-Match": {ifMatch}}
	res, err := a.Client().Do(req)
	a.must(err)
	defer res.Body.Close()
	return res.StatusCode, res.Header.Get("ETag")
}

func (a agency) etagOf(path string) string {
	a.t.Helper()
	_, etag := a.tryIf("", "GET "+path, "")
	return etag
}

const (
	taggedIntegration = `{"vendor":"studiocloud","everybody":true,"settings":{"url":"http://127.0.0.1:1/hook"}}`
	taggedMapping     = `{"pattern":"unused:*","targets":[{"integration":"archive"}]}`
)

// createTagged creates a wedding with a participant, an integration with a secret, and a mapping.
func (a agency) createTagged(id string) {
	a.t.Helper()
	a.call("PATCH /api/weddings/"+id, `{"couple":"Ida & Bo","start":%q,"items":{"x":{"title":"Cake","time":"20:00"}}}`, a.day(60))
	a.call("PUT /api/weddings/"+id+"/participants/x", `{"name":"Rosa"}`)
	a.call("PUT /api/integrations/"+id, taggedIntegration)
	a.call("POST /api/integrations/"+id+"/secrets/signing/rotate", "")
	a.call("PUT /api/mappings/"+id, taggedMapping)
}

func TestEveryWriteRefusesAStaleETag(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.createTagged("t1")
	type parameter struct{ Name string }
	var document struct {
		Paths map[string]map[string]struct {
			OperationID string
			Parameters  []parameter
			Responses   map[string]any
		}
	}
	_, text := a.try("GET /api/openapi.json", "")
	a.must(json.Unmarshal([]byte(text), &document))
	bodies := map[string]string{
		"put-integration": taggedIntegration, "put-mapping": taggedMapping, "put-channel-config": taggedMapping,
		"patch-wedding": `{"guestCount":9}`, "patch-schedule": `{"items":{"x":null}}`, "put-delay": `{"minutes":5}`,
		"put-schedule-item": `{"title":"Tea","time":"17:00"}`, "patch-schedule-item": `{"title":"Tea"}`,
	}
	tagged, variable := regexp.MustCompile(`^/api/(weddings|integrations|mappings)/.*\{id\}`), regexp.MustCompile(`\{\w+\}`)
	tried := 0
	for path, methods := range document.Paths {
		for method, op := range methods {
			if !tagged.MatchString(path) || !slices.Contains(op.Parameters, parameter{"Idempotency-Key"}) {
				continue
			}
			tried++
			if !slices.Contains(op.Parameters, parameter{"If-Match"}) || op.Responses["412"] == nil {
				t.Errorf("%s does not document If-Match and 412", op.OperationID)
			}
			request := strings.ToUpper(method) + " " + variable.ReplaceAllString(strings.Replace(path, "{id}", "t1", 1), "x")
			for _, stale := range []string{`"987"`, "yesterday"} {
				if status, _ := a.tryIf(stale, request, bodies[op.OperationID]); status != http.StatusPreconditionFailed {
					t.Errorf("%s with If-Match %s: %d", request, stale, status)
				}
			}
		}
	}
	if tried < 30 {
		t.Errorf("only %d operations were tried", tried)
	}
	for _, path := range []string{"/api/weddings/t1", "/api/mappings/t1", "/api/integrations/t1"} {
		current := `"987", W/` + a.etagOf(path)
		for _, want := range []int{http.StatusNoContent, http.StatusNotFound} {
			if status, _ := a.tryIf(current, "DELETE "+path, ""); status != want {
				t.Errorf("DELETE %s with If-Match %s: %d, want %d", path, current, status, want)
			}
		}
	}
	if _, text := a.try("PUT /api/integrations/t1", taggedIntegration); !strings.Contains(text, "secrets.signing") {
		t.Errorf("a new integration has the secret of the deleted one: %s", text)
	}
}

func TestOnlyOneOfTwoWritesWithTheSameETagSucceeds(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	type write struct{ method, action, body string }
	remove, patch, put := write{method: "DELETE"}, write{"PATCH", "", `{"guestCount":9}`}, write{"PUT", "", taggedIntegration}
	for round := range 30 {
		id := fmt.Sprint("t", round)
		a.createTagged(id)
		a.call("PATCH /api/weddings/twin-"+id, `{"place":"Barn"}`)
		race := []struct {
			collection string
			writes     [2]write
		}{
			{"weddings", [2]write{remove, patch}},
			{"weddings", [2]write{{"POST", "/merge", `{"duplicate":"twin-` + id + `"}`}, patch}},
			{"integrations", [2]write{remove, put}},
			{"integrations", [2]write{{"POST", "/pause", `{"reason":"moving"}`}, put}},
			{"mappings", [2]write{remove, {"PUT", "", taggedMapping}}},
		}[round%5]
		path := "/api/" + race.collection + "/" + id
		etag := a.etagOf(path)
		var statuses [2]int
		var both sync.WaitGroup
		for i, w := range race.writes {
			both.Go(func() { statuses[i], _ = a.tryIf(etag, w.method+" "+path+w.action, w.body) })
		}
		both.Wait()
		if slices.Min(statuses[:]) >= 300 || slices.Max(statuses[:]) != http.StatusPreconditionFailed {
			t.Errorf("%s %v: %v, want one success and 412", path, race.writes, statuses)
		}
		if statuses[0] != http.StatusPreconditionFailed {
			continue
		}
		_, integration := a.try("GET /api/integrations/"+id, "")
		if len(a.get("weddings/"+id+"/participants").Items) != 1 || strings.Contains(integration, "secrets.signing") {
			t.Errorf("%s: the refused request has removed a participant or a secret", path)
		}
	}
}
