package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// unsteady is a proxy that forwards the first requests to the node but drops their responses.
func unsteady(t *testing.T, n *node, lost int32) *httptest.Server {
	t.Helper()
	target, err := url.Parse(n.url)
	must(t, err)
	var count atomic.Int32
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(*http.Response) error {
		if count.Add(1) <= lost {
			return errors.New("lost")
		}
		return nil
	}
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	proxy.Transport = n.client.Transport
	s := httptest.NewServer(proxy)
	t.Cleanup(s.Close)
	return s
}

func connected(t *testing.T, url string) *client.Client {
	t.Helper()
	transport := &http.Transport{DisableKeepAlives: true}
	responses.Watch(transport)
	c, err := client.New(client.Config{URL: url, Key: apiKey, HTTP: &http.Client{Transport: transport}})
	must(t, err)
	return c
}

func TestGoClient(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	c := connected(t, unsteady(t, n, 2).URL)
	done, err := c.Publish(t.Context(), client.Event{Channels: []string{"a:1", "a:2"}, Type: "a.b", WeddingID: "c1", Payload: map[string]int{"n": 1}})
	if err != nil || len(done.Channels) != 2 || !done.Channels[0].Duplicate || n.appended(t) != 2 {
		t.Errorf("published although two answers were lost: %+v, %v; %d events", done, err, n.appended(t))
	}
	n.engine.progress = []actors.Progress{{ID: "dlv_1", Integration: "studio", Outcome: event.Delivered, LastError: &event.Attempt{Status: 503, Duration: event.Duration(time.Second)}}}
	progress, err := c.Progress(t.Context(), done.ID, time.Minute)
	if err != nil || !progress.Settled || len(progress.Deliveries) != 2 || progress.Deliveries[0].LastError.Status != 503 {
		t.Errorf("%+v, %v", progress, err)
	}
	var p *client.Problem
	if _, err = c.Publish(t.Context(), client.Event{Channels: []string{"a:*"}, Type: "a.b"}); !errors.As(err, &p) || p.Code != problem.ChannelWildcard {
		t.Errorf("a pattern: %v", err)
	}
}

// The client splits a long list into several requests, keeps the order and returns a result for each event.
func TestGoClientSplitsLargeBatches(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	events := make([]client.Event, 2100)
	for i := range events {
		events[i] = client.Event{Channels: []string{fmt.Sprint("a:", i%3)}, Type: "a.b", Payload: map[string]any{"n": i}}
	}
	events[7].Type = "No type"
	results, err := connected(t, unsteady(t, n, 1).URL).PublishAll(t.Context(), events)
	must(t, err)
	if len(results) != len(events) || n.appended(t) != uint64(len(events)-1) {
		t.Fatalf("%d results, %d events", len(results), n.appended(t))
	}
	last := map[string]uint64{}
	for i, r := range results {
		if i == 7 {
			if r.Error == nil || r.Error.Code != problem.TypeInvalid {
				t.Errorf("the wrong one: %+v", r)
			}
			continue
		}
		if place := r.Channels[0]; r.Error != nil || place.Seq <= last[place.Channel] {
			t.Fatalf("%d: %+v, after %d", i, r, last[place.Channel])
		}
		last[r.Channels[0].Channel] = r.Channels[0].Seq
	}
}

func TestJavaScriptClient(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	n := start(t, nil)
	n.engine.progress = []actors.Progress{{ID: "dlv_1", Integration: "studio", Outcome: event.Delivered}}
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", "client.test.js")
	cmd.Dir = filepath.Join("..", "client", "js")
	cmd.Env = append(os.Environ(), "WEDSYNC_URL="+unsteady(t, n, 2).URL, "WEDSYNC_KEY="+apiKey+"\n")
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}

// fieldsOf returns a type's JSON field names, and whether each is optional.
func fieldsOf(t reflect.Type) map[string]bool {
	fields := map[string]bool{}
	for f := range t.Fields() {
		if f.Anonymous {
			for name, optional := range fieldsOf(f.Type) {
				fields[name] = optional
			}
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		fields[name] = options != ""
	}
	return fields
}

var (
	tsInterface = regexp.MustCompile(`(?s)export interface (\w+)(?:<[^{]*>)? \{\n(.*?)\n\}`)
	tsField     = regexp.MustCompile(`(?m)^  (\w+)(\??): `)
)

// The types of both clients must match the schemas in the OpenAPI document.
func TestClientTypesMatchOpenAPISchemas(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	var doc struct {
		Components struct {
			Schemas map[string]struct {
				Properties map[string]any
				Required   []string
			}
		}
	}
	must(t, json.Unmarshal([]byte(n.do(t, "GET", "/api/openapi.json", "").body), &doc))
	text, err := os.ReadFile(filepath.Join("..", "client", "js", "index.d.ts"))
	must(t, err)
	declared := map[string]map[string]bool{}
	for _, m := range tsInterface.FindAllStringSubmatch(string(text), -1) {
		declared[m[1]] = map[string]bool{}
		for _, f := range tsField.FindAllStringSubmatch(m[2], -1) {
			declared[m[1]][f[1]] = f[2] == "?"
		}
	}
	for name, c := range map[string]struct {
		of    any    // in Go
		ts    string // in TypeScript
		fewer []string
	}{
		"NewEvent":       {of: client.Event{}, ts: "NewEvent"},
		"PublishedEvent": {of: client.Published{}, ts: "PublishedEvent", fewer: []string{"settled", "deliveries"}},
		"EventProgress":  {of: nil, ts: "EventProgress"},
		"PublishResult":  {of: client.Result{}, ts: "PublishResult"},
		"Place":          {of: client.Place{}, ts: "Place"},
		"Progress":       {of: client.Delivery{}, ts: "Progress"},
		"Attempt":        {of: client.Attempt{}, ts: "Attempt"},
		"Problem":        {of: client.Problem{}, ts: "ProblemBody", fewer: []string{"type", "instance", "traceId"}},
		"Field":          {of: client.Field{}, ts: "Field", fewer: []string{"line", "column", "text"}},
	} {
		schema, there := doc.Components.Schemas[name]
		if !there {
			t.Errorf("the document has no schema %s", name)
			continue
		}
		sides := map[string]map[string]bool{"TypeScript": declared[c.ts]}
		if c.of != nil {
			sides["Go"] = fieldsOf(reflect.TypeOf(c.of))
		}
		for side, fields := range sides {
			for field := range schema.Properties {
				if _, has := fields[field]; !has && !slices.Contains(c.fewer, field) {
					t.Errorf("%s: %s does not know %s", side, name, field)
				}
			}
			for field, optional := range fields {
				if _, has := schema.Properties[field]; !has {
					t.Errorf("%s: %s has %s, which the document does not have", side, name, field)
				}
				if required := slices.Contains(schema.Required, field); required && optional {
					t.Errorf("%s: %s may leave out %s, which the document requires", side, name, field)
				}
			}
		}
	}
}
