package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/edge/api"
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
	n.engine.progress = []status.Progress{{ID: "dlv_1", Integration: "studio", Outcome: event.Delivered, LastError: &event.Attempt{Status: 503, Duration: event.Duration(time.Second)}}}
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
	testkit.Variant(t)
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
	testkit.Need(t, testkit.NodeJS)
	n := start(t, nil)
	n.engine.progress = []status.Progress{{ID: "dlv_1", Integration: "studio", Outcome: event.Delivered}}
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", "client.test.js")
	cmd.Dir = filepath.Join("..", "client", "js")
	cmd.Env = append(os.Environ(), "WEDSYNC_URL="+unsteady(t, n, 2).URL, "WEDSYNC_KEY="+apiKey+"\n")
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}

// fieldsOf returns a type's JSON field names.
func fieldsOf(t reflect.Type) (names []string) {
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			names = append(names, name)
		}
	}
	return slices.Sorted(slices.Values(names))
}

// The Go client has every operation, and the few types that are not generated have the fields of their schemas.
func TestGoClientMatchesTheDocument(t *testing.T) {
	t.Parallel()
	var doc struct {
		Paths      map[string]map[string]struct{ OperationID string }
		Components struct {
			Schemas map[string]struct{ Properties map[string]any }
		}
	}
	text, err := api.OpenAPI()
	must(t, errors.Join(err, json.Unmarshal(text, &doc)))
	methods := map[string]bool{}
	for m := range reflect.TypeFor[client.Operations]().Methods() {
		methods[strings.ToLower(m.Name)] = true
	}
	for _, path := range doc.Paths {
		for _, op := range path {
			if !methods[strings.ReplaceAll(op.OperationID, "-", "")] {
				t.Errorf(`the client lacks %s; run "make generate-clients"`, op.OperationID)
			}
		}
	}
	delete(doc.Components.Schemas["ChangedSchedule"].Properties, "runSheet") // it is never sent
	for name, value := range map[string]any{
		"ChangedSchedule": client.ChangedSchedule{}, "PatchedWedding": client.PatchedWedding{}, "PublishedEvent": client.Published{},
		"PublishedPreflight": client.PublishedPreflight{}, "Schedule": client.Schedule{},
	} {
		got, want := fieldsOf(reflect.TypeOf(value)), slices.Sorted(maps.Keys(doc.Components.Schemas[name].Properties))
		if !slices.Equal(got, want) {
			t.Errorf("%T has the fields\n%q, but the schema %s has\n%q", value, got, name, want)
		}
	}
}
