package delivery_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

func TestOnlyAnUnansweredRequestResetsItsConnection(t *testing.T) {
	t.Parallel()
	for response, want := range map[string]error{"": syscall.ECONNRESET, "HTTP/1.1 204 No Content\r\n\r\n": io.EOF} {
		server := anywhere(t, "127.0.0.1")
		t.Cleanup(func() { server.Close() })
		s := delivery.NewSender(delivery.SenderConfig{
			Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}), IdleTimeout: 300 * time.Millisecond,
		})
		ctx, cancel := context.WithCancel(t.Context())
		t.Cleanup(cancel)
		var calling sync.WaitGroup
		calling.Go(func() {
			s.Do(ctx, &event.Call{HTTP: &event.HTTPCall{Method: http.MethodPost, URL: "http://" + server.Addr().String()}})
		})
		conn, err := server.Accept()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := http.ReadRequest(bufio.NewReader(conn)); err != nil {
			t.Fatal(err)
		}
		if response == "" {
			time.AfterFunc(300*time.Millisecond, cancel)
		} else {
			io.WriteString(conn, response)
		}
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, want) {
			t.Errorf("after the response %q, the connection ended with %v, want %v", response, err, want)
		}
		conn.Close()
		calling.Wait()
	}
}
