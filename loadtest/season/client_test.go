package season_test

import (
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// object is a JSON object.
type object = map[string]any

// A request has the arguments of a call.
type request struct {
	line string
	body any
}

type response struct {
	request  string
	status   int
	cookies  []*http.Cookie
	body     string
	repeated bool // an earlier try may have succeeded
}

// persist repeats a request after a 503, as clients must. An overloaded machine can stall the log beyond its timeouts.
func (s *stage) persist(try func() response) (r response) {
	const maxTries = 10
	tries := 0
	s.await("a response other than 503", func() bool {
		r = try()
		tries++
		return r.status != http.StatusServiceUnavailable || tries == maxTries
	})
	r.repeated = tries > 1
	return r
}

// alreadyDone reports whether a repeat seems to be refused because of its first try. If that is wrong, a check fails later.
func (r response) alreadyDone() bool {
	return r.repeated && slices.Contains([]int{http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity}, r.status)
}

// ok fails unless the request has succeeded.
func (r response) ok() response {
	if r.status >= http.StatusBadRequest && !r.alreadyDone() {
		must.Failf("%s: %d %s", r.request, r.status, r.body)
	}
	return r
}

// accepted is like ok, but returns false if the wedding's state does not allow the request.
func (r response) accepted() bool {
	if r.status == http.StatusUnprocessableEntity && !r.alreadyDone() {
		return false
	}
	r.ok()
	return true
}

// find returns the first group of a pattern in a page.
func (r response) find(pattern *regexp.Regexp) string {
	match := pattern.FindStringSubmatch(r.ok().body)
	if len(match) < 2 {
		must.Failf("%s: the page has no %s", r.request, pattern)
	}
	return html.UnescapeString(match[1])
}

func decode[T any](r response) (value T) {
	must.Do(json.Unmarshal([]byte(r.ok().body), &value))
	return value
}

// list returns the items at a path of the API.
func list[T any](s *stage, path string) []T {
	return decode[struct{ Items []T }](s.call("GET "+path, nil)).Items
}

// call sends a request, such as "GET /api/weddings", as the admin.
func (s *stage) call(line string, body any) response {
	if s.lost != nil && !strings.HasPrefix(line, http.MethodGet) {
		*s.lost = append(*s.lost, request{line, body})
	}
	return s.callAs(adminKey, line, body)
}

func (s *stage) callAs(key, request string, body any) response {
	var data []byte
	if body != nil {
		data = must.Get(json.Marshal(body))
	}
	return s.send(request, string(data), http.Header{"Authorization": {"Bearer " + key}, "Content-Type": {"application/json"}})
}

// browse sends a request as a supplier's browser does.
func (s *stage) browse(request string, form url.Values, cookies ...*http.Cookie) response {
	header := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	for _, cookie := range cookies {
		header.Add("Cookie", cookie.Name+"="+cookie.Value)
	}
	return s.send(request, form.Encode(), header)
}

func (s *stage) send(request, body string, header http.Header) response {
	return s.persist(func() response { return s.sendOnce(request, body, header) })
}

func (s *stage) sendOnce(request, body string, header http.Header) response {
	method, path, _ := strings.Cut(request, " ")
	req := must.Get(http.NewRequestWithContext(s.ctx, method, s.nextURL()+path, strings.NewReader(body)))
	req.Header = header
	if method != http.MethodGet {
		s.wroteAt = append(s.wroteAt, s.now())
	}
	client := http.Client{
		Timeout:       patience,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	res := must.Get(client.Do(req))
	defer res.Body.Close()
	return response{request: request, status: res.StatusCode, cookies: res.Cookies(), body: string(must.Get(io.ReadAll(res.Body)))}
}

// nextURL returns the address of the node whose turn it is.
func (s *stage) nextURL() string {
	s.requests++
	return s.nodes[s.requests%len(s.nodes)].URL()
}
