// Package apitest builds the API for a test, and checks the responses that the test receives against the OpenAPI document.
//
// The package starts no goroutine.
package apitest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/edge/problem"
)

// Checker collects the responses that contradict the document. The zero value is ready, and is safe for concurrent use.
type Checker struct {
	mu         sync.Mutex
	mismatches map[string]error // the first one for each operation and status
}

// Tests runs a package's tests and returns the exit code, as *testing.M does.
type Tests interface{ Run() int }

// Main watches http.DefaultTransport, and returns tests that also fail after a mismatch. Call it in TestMain.
func (c *Checker) Main(m Tests) Tests {
	c.Watch(http.DefaultTransport)
	return checkedTests{m, c}
}

type checkedTests struct {
	tests   Tests
	checker *Checker
}

func (t checkedTests) Run() int {
	code := t.tests.Run()
	if err := t.checker.Err(); err != nil {
		fmt.Fprintf(os.Stderr, "FAIL: responses contradict the OpenAPI document:\n%v\n", err)
		return 1
	}
	return code
}

// Watch checks the responses that arrive through an *http.Transport over plain HTTP. Call it once for each transport.
func (c *Checker) Watch(transport http.RoundTripper) {
	// Unlike a wrapper, this keeps the type of http.DefaultTransport, on which other code relies.
	transport.(*http.Transport).RegisterProtocol("http", watcher{c, transport}) //nolint:errcheck // another type is a mistake in the test
}

// Err returns the mismatches so far, or nil.
func (c *Checker) Err() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(c.mismatches)) {
		err = errors.Join(err, c.mismatches[key])
	}
	return err
}

func (c *Checker) check(resp *http.Response, body []byte) {
	id, err := validate(resp, body)
	if err == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mismatches == nil {
		c.mismatches = map[string]error{}
	}
	if key := id + resp.Status; c.mismatches[key] == nil {
		c.mismatches[key] = fmt.Errorf("%s %.200s: %d %.400s\n%w", resp.Request.Method, resp.Request.URL.RequestURI(), resp.StatusCode, bytes.TrimSpace(body), err)
	}
}

// watcher gets each request of a transport first, and passes it back to that transport.
type watcher struct {
	checker   *Checker
	transport http.RoundTripper
}

// watchedKey marks the context of a request that has passed the watcher.
type watchedKey struct{}

func (w watcher) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Context().Value(watchedKey{}) != nil || !strings.HasPrefix(r.URL.Path, "/api/") {
		return nil, http.ErrSkipAltProtocol
	}
	resp, err := w.transport.RoundTrip(r.WithContext(context.WithValue(r.Context(), watchedKey{}, true)))
	if err != nil || resp.Header.Get(problem.RequestIDHeader) == "" { // a vendor's simulator, for example
		return resp, err
	}
	var body []byte
	if isJSON(mediaType(resp)) {
		body, err = io.ReadAll(resp.Body)
		if err := errors.Join(err, resp.Body.Close()); err != nil {
			return nil, err
		}
		resp.Body = io.NopCloser(bytes.NewReader(body))
	}
	w.checker.check(resp, body)
	return resp, nil
}
