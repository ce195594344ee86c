package embedded_test

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func parsed(t *testing.T, dsn string) (u *url.URL, password string) {
	t.Helper()
	u, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	password, _ = u.User.Password()
	return u, password
}

func post(t *testing.T, address, query string, header http.Header) (status int, body string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, strings.NewReader(query))
	if err != nil {
		t.Fatal(err)
	}
	r.Header, r.Close = header, true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestHTTPInterface(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	testkit.Integration(t)
	testkit.Need(t, testkit.NodeJS)
	s := start(t, embedded.Config{Dir: t.TempDir()})
	conn := openAt(t, s.DSN(), "wedsync")
	for _, statement := range []string{"CREATE TABLE guests (name String) ORDER BY name", "INSERT INTO guests VALUES ('Zoë'), ('Ann')"} {
		if err := conn.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	proxy, password := parsed(t, s.AnalystDSN())
	writer, writersPassword := parsed(t, s.DSN())
	engine, header, secret := s.EngineHTTP()

	cmd := exec.CommandContext(t.Context(), "node", "../../loadtest/js/clickhouse.mjs", "http://"+proxy.Host, password)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("the official client: %v\n%s", err, out)
	}

	for name, c := range map[string]struct {
		address string
		header  http.Header
		want    int
	}{
		"credentials in the query": {proxy.Host + "/?user=analyst&password=" + password, http.Header{}, http.StatusOK},
		"credentials in headers":   {proxy.Host, http.Header{"X-Clickhouse-User": {"analyst"}, "X-Clickhouse-Key": {password}}, http.StatusOK},
		"no credentials":           {proxy.Host, http.Header{}, http.StatusForbidden},
		"the user that can write":  {"wedsync:" + writersPassword + "@" + proxy.Host, http.Header{}, http.StatusForbidden},
		"around the proxy":         {engine, http.Header{}, http.StatusNotFound},
	} {
		status, body := post(t, "http://"+c.address, "SELECT currentUser()", c.header)
		if status != c.want || status == http.StatusOK && body != "analyst\n" {
			t.Errorf("%s: status %d and %q, want %d", name, status, body, c.want)
		}
	}

	// A connection stays open, and each of its requests needs the password.
	client := &http.Client{Transport: &http.Transport{MaxConnsPerHost: 1}}
	defer client.CloseIdleConnections()
	for _, given := range []string{password, password, "wrong"} {
		response, err := client.Get("http://analyst:" + given + "@" + proxy.Host + "/?query=SELECT+1")
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if served := string(body) == "1\n" && !response.Close; served != (given == password) {
			t.Errorf("on an open connection: status %d and %q, closed %t", response.StatusCode, body, response.Close)
		}
	}

	// The proxy stands for a ClickHouse server, whose HTTP interface accepts writes.
	server := httptest.NewTLSServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: engine})
		r.Out.Header.Set(header, secret)
		r.Out.Close = true
		if r.Out.Body != nil { // once the response begins, the server closes the request's body, which would abort the response
			body, _ := io.ReadAll(r.Out.Body)
			r.Out.Body = io.NopCloser(bytes.NewReader(body))
		}
	}})
	defer server.Close()
	store, err := analytics.Open("https://"+writer.User.String()+"@"+server.Listener.Addr().String()+"/over_https?skip_verify=true", "")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.Close() }()
	if err := store.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	if status, err := store.SchemaStatus(t.Context()); err != nil || status.Version != status.Latest {
		t.Errorf("after a migration over HTTPS: %+v, %v", status, err)
	}
	if err := store.CopyWeddings(t.Context(), func(_ context.Context, found func(*model.Wedding) error) error {
		return found(&model.Wedding{Key: "w1", IDs: []string{"w1"}, Participants: []model.Participant{{ID: "42"}}})
	}); err != nil {
		t.Errorf("copying a wedding over HTTPS: %v", err)
	}
	if s.Restarts() != 0 {
		t.Errorf("the engine crashed %d times", s.Restarts())
	}
}
