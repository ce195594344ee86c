package wsclient_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/lxzan/gws"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

func TestHeaderIsSentWithHandshake(t *testing.T) {
	t.Parallel()
	cookies := make(chan string, 1)
	srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { cookies <- r.Header.Get("Cookie") }))
	defer srv.Close()
	cfg := wsclient.Config{
		URL: strings.Replace(srv.URL, "http", "ws", 1), Header: http.Header{"Cookie": {"a=b"}}, DialTimeout: testkit.Timeout,
	}
	if _, err := cfg.Dial(t.Context()); err == nil {
		t.Error("connected to a server that does not upgrade")
	}
	if got := take(t, cookies); got != "a=b" {
		t.Errorf("Cookie = %q, want a=b", got)
	}
}

func TestMaxReadBytesLimitsMessages(t *testing.T) {
	t.Parallel()
	f := startFake(t, func(conn *gws.Conn, _ string) { _ = conn.WriteString(welcome) })
	cfg := wsclient.Config{URL: f.url, MaxReadBytes: len(welcome) / 2, DialTimeout: testkit.Timeout}
	if _, err := cfg.Dial(t.Context()); !errors.Is(err, wsclient.ErrDisconnected) {
		t.Errorf("Dial = %v, want ErrDisconnected", err)
	}
}

type logLines chan string

func (l logLines) Write(p []byte) (int, error) {
	select {
	case l <- string(p):
	default:
	}
	return len(p), nil
}

// A server that sends no pings is given up after the ping interval plus PingSlack, and Logger reports it.
func TestPingSlackAndLogger(t *testing.T) {
	t.Parallel()
	f := startFake(t, func(conn *gws.Conn, _ string) { _ = conn.WriteString(welcome) })
	lines, start := make(logLines, 1), time.Now()
	dial(t, wsclient.Config{URL: f.url, PingSlack: time.Second, Logger: zerolog.New(lines)})
	if line := take(t, lines); !strings.Contains(line, f.url) {
		t.Errorf("logged %s, want the URL", line)
	}
	if took := time.Since(start); took < 2*time.Second {
		t.Errorf("disconnected after %v, want at least 2s", took)
	}
}
