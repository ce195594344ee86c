package main

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Unauthenticated webhooks and WebSockets share one memory limit. Requests for an unknown integration use none
// of it.
func TestStrangersCostLittle(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: hall, vendor: venuemaster, everybody: true, settings: {url: "https://venue.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw, webhook: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
`))
	addr := strings.TrimPrefix(d.node.URL(), "http://")
	open := func(request string, then []byte) (net.Conn, *bufio.Reader) {
		t.Helper()
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		if _, err := fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: %s\r\n", request, addr); err != nil {
			t.Fatal(err)
		}
		_, _ = conn.Write(then) // the write fails if the request is rejected
		return conn, bufio.NewReader(conn)
	}
	upgrade := []byte("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
	half := func(size int) []byte {
		return append([]byte(fmt.Sprintf("Content-Length: %d\r\n\r\n", size+1)), bytes.Repeat([]byte(" "), size)...)
	}
	held := func() string { return d.gauge("wedsync_strangers_bytes") }
	const mib = 1 << 20
	for range 12 {
		open("POST /api/webhooks/venuemaster/nobody", half(2*mib))
	}
	var conns []net.Conn
	for range 4 {
		conn, _ := open("POST /api/webhooks/venuemaster/hall", half(2*mib))
		conns = append(conns, conn)
	}
	for range 16 { // send a frame header that announces just under 512 KiB, and no payload
		conn, answer := open("GET /connection/websocket", upgrade)
		if resp, err := http.ReadResponse(answer, nil); err != nil || resp.StatusCode != http.StatusSwitchingProtocols {
			t.Fatalf("upgrading: %+v, %v", resp, err)
		}
		_, _ = conn.Write([]byte{0x81, 0xff, 0, 0, 0, 0, 0, 7, 0xff, 0xff, 1, 2, 3, 4})
		conns = append(conns, conn)
	}
	testkit.EventuallyEqual(t, "the limit to be reached", "1.6777216e+07", held)
	for request, more := range map[string][]byte{"GET /connection/websocket": upgrade, "POST /api/webhooks/venuemaster/hall": half(mib)} {
		_, answer := open(request, more)
		if resp, err := http.ReadResponse(answer, nil); err != nil || resp.StatusCode != http.StatusServiceUnavailable || resp.Header.Get("Retry-After") == "" {
			t.Errorf("%s beyond the bound: %+v, %v", request, resp, err)
		}
	}
	d.do("publish", "couple:updates:c1", "timeline.updated", `{}`) // authenticated requests are not affected
	for _, conn := range conns {
		_ = conn.Close()
	}
	testkit.EventuallyEqual(t, "the memory to be released", "0", held)
}
