package api

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// bodyTimeout is the time limit for receiving a request body.
const bodyTimeout = 5 * time.Second

// prepareBody reads an operation's body and strips any byte-order mark. It returns a problem if the body is
// not UTF-8, because text in a legacy encoding would be stored with the wrong characters.
func prepareBody(w http.ResponseWriter, r *http.Request, operation *huma.Operation) error {
	if operation.RequestBody == nil || r.Body == nil {
		return nil
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyTimeout)) // on error, the server's timeout applies
	raw, err := problem.ReadBody(w, r, operation.MaxBodyBytes)
	if err != nil {
		return err
	}
	text, err := input.Body(raw)
	if legacy, ok := errors.AsType[*input.Error](err); ok {
		return problem.New(problem.UTF8Invalid, "%v", legacy)
	}
	r.Body = io.NopCloser(bytes.NewReader(text))
	return nil
}

// checkQuery returns a problem if a request has a query parameter that is unknown, repeated or empty. A handler would ignore it,
// and so do more than the caller asked for.
func checkQuery(r *http.Request, known ...string) error {
	if r.URL.RawQuery == "" {
		return nil
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return problem.New(problem.FieldInvalid, "cannot read the query: %v", err)
	}
	var wrong []problem.Field
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if reason := parameterMistake(name, query[name], known); reason != "" {
			wrong = append(wrong, problem.Field{Field: "query." + name, Reason: reason})
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	return op.WithFields(problem.New(problem.FieldInvalid, "the query is invalid"), wrong...)
}

// parameterMistake returns the reason why a query parameter is invalid, or "".
func parameterMistake(name string, values, known []string) string {
	switch {
	case len(known) == 0:
		return "unknown query parameter; this operation has none"
	case !slices.Contains(known, name):
		return "unknown query parameter; this operation has " + strings.Join(known, ", ")
	case len(values) > 1:
		return input.Repeated
	case name == "after", name == "q", name == "name", name == "key": // the first page has no cursor, a search no words, and a total no group
		return ""
	case strings.TrimSpace(values[0]) == "":
		return "is empty; give it a value, or leave it out"
	}
	return ""
}

// queryParameters returns the names of an operation's query parameters.
func queryParameters(operation *huma.Operation) (names []string) {
	for _, p := range operation.Parameters {
		if p.In == "query" {
			names = append(names, p.Name)
		}
	}
	return names
}
