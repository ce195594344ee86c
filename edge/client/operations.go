package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Operations has one method for each operation of the API. The methods and their types are generated from the OpenAPI
// document. Their params may be nil.
//
// Every method retries as [Config] describes. A write sends the same Idempotency-Key with each attempt, so a lost response
// does not repeat it. An error response is returned as a *Problem.
type Operations struct {
	client *Client
	header []string // alternating names and values
	body   any      // if not nil, it replaces the method's body
}

// Operations returns the API's operations.
func (c *Client) Operations() Operations { return Operations{client: c} }

// WithHeader returns operations that also send a header, such as traceparent or a webhook's signature.
func (o Operations) WithHeader(name, value string) Operations {
	o.header = slices.Concat(o.header, []string{name, value})
	return o
}

// sending is for the methods of Client whose argument has another type than the operation's body.
func (c *Client) sending(body any) Operations { return Operations{client: c, body: body} }

// request is one call of an operation.
type request struct {
	method string
	route  string        // such as /api/weddings/{id}
	ids    []any         // the values of the route's variables
	params any           // a pointer to the operation's parameters, which may be nil
	body   any           // sent as JSON
	raw    []byte        // sent as it is
	takes  time.Duration // the node's time limit, if the operation has its own
}

const idempotencyHeader = "Idempotency-Key"

// perform sends a request, with retries. result is nil, an *io.ReadCloser for the response's body, or the target of its JSON.
func (o Operations) perform(ctx context.Context, r request, result any) error {
	path, err := r.path()
	if err != nil {
		return err
	}
	query, header := parametersOf(r.params)
	_, idempotent := reflect.TypeOf(r.params).Elem().FieldByName("IdempotencyKey")
	if idempotent && o.client.retryFor > 0 && !query.Has("dryRun") {
		header = append([]string{idempotencyHeader, rand.Text()}, header...) // a caller's key comes later, and replaces it
	}
	m := message{method: r.method, path: path, query: query, header: append(header, o.header...), body: r.raw, timeout: requestTimeout + r.takes}
	if o.body != nil {
		r.body = o.body
	}
	if err := m.setJSON(r.body); err != nil {
		return err
	}
	return o.client.exchangeWithRetries(ctx, m, result)
}

// outcomeUnknown is the code of a problem after which a write may have succeeded.
const outcomeUnknown = "log_unavailable"

// exchangeWithRetries repeats exchange. If an attempt with an unknown outcome may have caused a later one's refusal, it returns the
// earlier error.
func (c *Client) exchangeWithRetries(ctx context.Context, m message, result any) error {
	var unknown, last *Problem
	err := c.retry(ctx, func() error {
		err := c.exchange(ctx, m, result)
		if errors.As(err, &last) && last.Code == outcomeUnknown {
			unknown = last
		}
		return err
	})
	if unknown == nil || !errors.As(err, &last) {
		return err
	}
	deleted := last.Status == http.StatusNotFound && m.method == http.MethodDelete
	if deleted || last.Status == http.StatusPreconditionFailed {
		return unknown
	}
	return err
}

// path fills in the route's variables. It refuses an ID that would lead to another resource.
func (r request) path() (string, error) {
	segments, ids := strings.Split(r.route, "/"), r.ids
	for i, segment := range segments {
		if !strings.HasPrefix(segment, "{") {
			continue
		}
		id := fmt.Sprint(ids[0])
		if id == "" || id == "." || id == ".." {
			return "", fmt.Errorf("client: %q is not a valid %s in %s", id, segment, r.route)
		}
		segments[i], ids = url.PathEscape(id), ids[1:]
	}
	return strings.Join(segments, "/"), nil
}

// parametersOf encodes the fields of a generated Params struct that are set. Those without a form tag are headers.
func parametersOf(params any) (query url.Values, header []string) {
	query = url.Values{}
	all := reflect.ValueOf(params).Elem()
	if !all.IsValid() {
		return query, nil
	}
	for _, f := range reflect.VisibleFields(all.Type()) {
		value := all.FieldByIndex(f.Index)
		if value.IsZero() {
			continue
		}
		text := fmt.Sprint(reflect.Indirect(value))
		if name := f.Tag.Get("form"); name != "" {
			query.Set(name, text)
			continue
		}
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		header = append(header, name, text)
	}
	return query, header
}

// exchange makes one attempt, and stores the response in result as perform describes.
func (c *Client) exchange(ctx context.Context, m message, result any) error {
	m.timeout = cmp.Or(m.timeout, requestTimeout)
	resp, err := c.send(ctx, m)
	if err != nil {
		return err
	}
	if stream, ok := result.(*io.ReadCloser); ok {
		*stream = resp.Body
		return nil
	}
	defer func() { _ = resp.Body.Close() }()
	if result == nil || resp.StatusCode == http.StatusNoContent {
		return nil
	}
	return json.NewDecoder(resp.Body).Decode(result)
}

// ifMatch returns the ETag of a version or a revision.
func ifMatch(version uint64) string { return fmt.Sprintf(`"%d"`, version) }
