package adapter_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
)

// inbox is a webhook endpoint that verifies, decodes and records its requests.
type inbox struct {
	*httptest.Server
	mu   sync.Mutex
	got  []arrival
	conn contract.Connection
}

type arrival struct {
	in       *contract.Inbound
	id       string
	err      error // from Verify
	received contract.Reception
	decode   error
}

func newInbox(t testing.TB, conn contract.Connection) *inbox {
	t.Helper()
	box := &inbox{conn: conn}
	box.Server = httptest.NewServer(http.HandlerFunc(box.serve))
	t.Cleanup(box.Close)
	return box
}

func (b *inbox) serve(w http.ResponseWriter, req *http.Request) {
	if h, ok := b.conn.(contract.Handshaker); ok && req.Method == http.MethodGet {
		text, err := h.Handshake(req.URL.Query())
		if err != nil {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		fmt.Fprint(w, text)
		return
	}
	var body bytes.Buffer
	_, _ = body.ReadFrom(req.Body)
	a := arrival{in: &contract.Inbound{Header: req.Header, Body: body.Bytes(), URL: req.Host + req.RequestURI}}
	r := b.conn.(contract.Receiver)
	if a.id, a.err = r.Verify(a.in, time.Now()); a.err == nil {
		text := *a.in
		if strings.HasPrefix(req.Header.Get("Content-Type"), "application/x-www-form-urlencoded") {
			text.Body = adaptertest.FormAsJSON(string(text.Body))
		}
		a.received, a.decode = r.Decode(&text)
	}
	b.mu.Lock()
	b.got = append(b.got, a)
	b.mu.Unlock()
	switch {
	case a.err != nil:
		w.WriteHeader(http.StatusUnauthorized)
	case a.decode != nil:
		w.WriteHeader(http.StatusUnprocessableEntity)
	case a.received.Reply != nil:
		_, _ = w.Write(a.received.Reply)
	default:
		w.WriteHeader(http.StatusAccepted)
	}
}

func (b *inbox) take() []arrival {
	b.mu.Lock()
	defer b.mu.Unlock()
	got := b.got
	b.got = nil
	return got
}
