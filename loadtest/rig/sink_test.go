package rig_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/smtp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

func listen(t *testing.T, sink *rig.Sink, handle func(*rig.Call) int) (url string) {
	t.Helper()
	t.Cleanup(sink.Close)
	url, err := sink.Webhooks(handle)
	if err != nil {
		t.Fatal(err)
	}
	return url
}

func TestSinkReadsCallsOnOneConnection(t *testing.T) {
	t.Parallel()
	var sink rig.Sink
	calls := make(chan string, 1)
	url := listen(t, &sink, func(c *rig.Call) int {
		calls <- fmt.Sprintf("%s %s %q %q %t %t", c.Method, c.Path, c.DeliveryID, c.EventID, c.Signed, c.Delay(time.Millisecond))
		return http.StatusTooManyRequests
	})
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	for _, tt := range []struct {
		header http.Header
		want   string
	}{
		{http.Header{"webhook-id": {"d:1"}, "Wedsync-Event-Id": {"e1"}, "Webhook-Signature": {"v1,x"}}, `POST /crm "d:1" "e1" true true`},
		{http.Header{}, `POST /crm "" "" false true`},
	} {
		request := must.Get(http.NewRequest(http.MethodPost, url+"/crm", strings.NewReader(strings.Repeat("Webhook-Id: no\r\n", 1000))))
		request.Header = tt.header
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if got := <-calls; got != tt.want || response.StatusCode != http.StatusTooManyRequests {
			t.Errorf("got %s and the status %d, want %s", got, response.StatusCode, tt.want)
		}
	}
	if n := sink.Connections(); n != 1 {
		t.Errorf("the calls took %d connections", n)
	}
}

func TestDelayEndsWithTheConnection(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*rig.Sink, net.Conn){
		"the node hangs up":  func(_ *rig.Sink, conn net.Conn) { conn.Close() },
		"the sink is closed": func(sink *rig.Sink, _ net.Conn) { sink.Close() },
	} {
		var sink rig.Sink
		arrived, waited := make(chan struct{}), make(chan bool, 1)
		url := listen(t, &sink, func(c *rig.Call) int {
			close(arrived)
			waited <- c.Delay(time.Minute)
			return http.StatusOK
		})
		conn := must.Get(net.Dial("tcp", strings.TrimPrefix(url, "http://")))
		fmt.Fprint(conn, "POST / HTTP/1.1\r\n\r\n")
		<-arrived
		end(&sink, conn)
		if <-waited {
			t.Errorf("%s: the delay went on", name)
		}
		conn.Close()
	}
}

func TestSinkReceivesMail(t *testing.T) {
	t.Parallel()
	var sink rig.Sink
	defer sink.Close()
	var mails atomic.Int64
	addr := must.Get(sink.Mail(func() { mails.Add(1) }))
	if err := smtp.SendMail(addr.String(), nil, "a@example.org", []string{"b@example.org"}, []byte("Subject: Hi\r\n\r\nHello")); err != nil {
		t.Fatal(err)
	}
	if mails.Load() != 1 || sink.Connections() != 1 {
		t.Errorf("got %d mails on %d connections", mails.Load(), sink.Connections())
	}
}

func TestConnReconnectsAfterAnError(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch {
		case r.URL.Path == "/abort":
			panic(http.ErrAbortHandler)
		case r.URL.Path == "/chunked":
			http.NewResponseController(w).Flush()
		case r.URL.Path == "/refuse", string(body) != `"é"`, r.Header.Get("Authorization") != "Bearer key":
			w.WriteHeader(http.StatusBadRequest)
		}
		fmt.Fprint(w, "{}")
	}))
	defer server.Close()
	conn := rig.Conn{Addr: server.Listener.Addr().String(), Key: "key"}
	defer conn.Close()
	for _, path := range []string{"/", "/", "/abort", "/", "/refuse", "/", "/chunked", "/"} {
		if err := conn.Post(path, `"é"`); (err == nil) != (path == "/") {
			t.Errorf("%s: %v", path, err)
		}
	}
}
