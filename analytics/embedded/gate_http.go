package embedded

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
)

// gateHeader carries the secret without which the engine's own HTTP port answers nothing. That port is open to every
// local program, including a browser.
const gateHeader = "X-Wedsync-Gate"

// maxRequestHead limits the line and the headers of an HTTP request, which may contain the query.
const maxRequestHead = 1 << 20

// passHTTP proxies one request of the read-only user. The engine closes the connection after its response.
func (g *gate) passHTTP(ctx context.Context, client net.Conn, in io.Reader, to *instance) {
	head := &io.LimitedReader{R: in, N: maxRequestHead}
	r, err := http.ReadRequest(bufio.NewReader(head))
	if err != nil {
		return
	}
	head.N = 1 << 62
	if r.URL.Path == "/ping" {
		respond(client, http.StatusOK, "Ok.\n")
		return
	}
	if name, password := takeCredentials(r); !g.passwords.admit(name, password) || name != analyst {
		_, _ = io.CopyN(io.Discard, r.Body, maxRequestHead) // unread input would reset the connection
		respond(client, http.StatusForbidden, "Code: 516. DB::Exception: Authentication failed: HTTP accepts only the user "+analyst+
			` with the password that "wedsync analytics connect" prints. (AUTHENTICATION_FAILED)`+"\n")
		return
	}
	r.SetBasicAuth(analyst, g.passwords.analyst())
	r.Header.Set(gateHeader, g.passwords.gate())
	r.Close = true
	if r.Header.Get("Expect") != "" {
		r.Header.Del("Expect")
		_, _ = io.WriteString(client, "HTTP/1.1 100 Continue\r\n\r\n")
	}
	forward(ctx, client, to.httpPort, r.Write)
}

// takeCredentials removes the credentials from a request, in any of the three forms that ClickHouse accepts.
func takeCredentials(r *http.Request) (name, password string) {
	name, password, _ = r.BasicAuth()
	if r.Header.Get("X-Clickhouse-User") != "" {
		name, password = r.Header.Get("X-Clickhouse-User"), r.Header.Get("X-Clickhouse-Key")
	}
	r.Header.Del("X-Clickhouse-User")
	r.Header.Del("X-Clickhouse-Key")
	if query := r.URL.Query(); query.Has("user") {
		name, password = query.Get("user"), query.Get("password")
		query.Del("user")
		query.Del("password")
		r.URL.RawQuery = query.Encode()
	}
	return name, password
}

func respond(client io.Writer, status int, text string) {
	response := http.Response{
		StatusCode: status, ProtoMajor: 1, ProtoMinor: 1, Close: true, Header: http.Header{"Content-Type": {"text/plain; charset=UTF-8"}},
		ContentLength: int64(len(text)), Body: io.NopCloser(strings.NewReader(text)),
	}
	_ = response.Write(client)
}
