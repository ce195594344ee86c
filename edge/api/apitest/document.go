package apitest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/wedsync/wedsync/edge/api"
)

const documentURL = "mem:///openapi.json"

// document is the OpenAPI document. Its schemas are compiled on first use.
type document struct {
	Paths map[string]map[string]operation // by path and lowercase method

	mu       sync.Mutex
	compiler *jsonschema.Compiler
}

type operation struct {
	Responses map[string]struct{ Headers, Content map[string]struct{} }
}

var loadDocument = sync.OnceValues(func() (*document, error) {
	text, err := api.OpenAPI()
	if err != nil {
		return nil, err
	}
	d := &document{compiler: jsonschema.NewCompiler()}
	d.compiler.AssertFormat()
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	return d, errors.Join(err, json.Unmarshal(text, d), d.compiler.AddResource(documentURL, value))
})

// validate returns the route of a response's operation, and how the response contradicts the document.
func validate(resp *http.Response, body []byte) (route string, err error) {
	r := resp.Request
	if r.Method == http.MethodHead || strings.HasPrefix(r.URL.Path, "/api/openapi.") {
		return "", nil
	}
	d, err := loadDocument()
	if err != nil {
		return "", err
	}
	method := strings.ToLower(r.Method)
	path := d.pathOf(method, strings.TrimSuffix(r.URL.EscapedPath(), "/")) // webhooks allow the slash
	switch {
	case path != "":
		return method + path, d.validateResponse(path, method, resp, body)
	case resp.StatusCode >= http.StatusBadRequest:
		return "", d.validateBody(body, "components", "schemas", "Problem")
	case resp.StatusCode >= http.StatusMultipleChoices: // the server redirects an unclean path
		return "", nil
	}
	return "", errors.New("the operation is not documented")
}

func (d *document) validateResponse(path, method string, resp *http.Response, body []byte) error {
	responses, status := d.Paths[path][method].Responses, strconv.Itoa(resp.StatusCode)
	if _, listed := responses[status]; !listed && resp.StatusCode >= http.StatusBadRequest {
		status = "default"
	}
	response, listed := responses[status]
	if !listed {
		return errors.New("the status is not documented")
	}
	if _, tagged := response.Headers["ETag"]; tagged != (resp.Header.Get("ETag") != "") {
		return errors.New("only one of the response and the document has an ETag")
	}
	if _, text := response.Content["text/plain"]; resp.ContentLength == 0 && (text || len(response.Content) == 0) {
		return nil
	}
	media := mediaType(resp)
	if _, listed := response.Content[media]; !listed {
		return fmt.Errorf("the media type %q is not documented", media)
	}
	if !isJSON(media) {
		return nil
	}
	return d.validateBody(body, "paths", path, method, "responses", status, "content", media, "schema")
}

// validateBody validates JSON against the schema that the keys lead to.
func (d *document) validateBody(body []byte, keys ...string) error {
	for i, key := range keys {
		keys[i] = url.PathEscape(strings.ReplaceAll(key, "/", "~1"))
	}
	d.mu.Lock()
	schema, err := d.compiler.Compile(documentURL + "#/" + strings.Join(keys, "/"))
	d.mu.Unlock()
	if err != nil {
		return err
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err != nil {
		return err
	}
	return schema.Validate(value)
}

// pathOf returns the documented path that serves a request, or "". A literal segment wins, because it sorts before "{".
func (d *document) pathOf(method, requested string) (best string) {
	for path, methods := range d.Paths {
		if _, served := methods[method]; !served || !matches(path, requested) {
			continue
		}
		if best == "" || path < best {
			best = path
		}
	}
	return best
}

func matches(template, path string) bool {
	if strings.Count(template, "/") != strings.Count(path, "/") {
		return false
	}
	for wanted := range strings.SplitSeq(template, "/") {
		var segment string
		segment, path, _ = strings.Cut(path, "/")
		if variable := strings.HasPrefix(wanted, "{") && segment != ""; !variable && segment != wanted {
			return false
		}
	}
	return true
}

func mediaType(resp *http.Response) string {
	media, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type")) // empty if there is none
	return media
}

func isJSON(media string) bool { return strings.HasSuffix(media, "json") }
