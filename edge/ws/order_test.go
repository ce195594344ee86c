package ws_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/ws"
)

// emulated speaks the protocol over server-sent events and PathEmulation by hand.
type emulated struct {
	t       *testing.T
	n       *node
	in      *bufio.Reader
	session string
}

func dialEmulated(t *testing.T, n *node, token string) *emulated {
	t.Helper()
	resp := ask(t, n, ws.PathTwoWaySSE, fmt.Sprintf(`{"id":10,"connect":{"token":%q}}`, token))
	e := &emulated{t: t, n: n, in: bufio.NewReader(resp.Body)}
	e.session = e.next().Connect.GetSession()
	return e
}

// next returns the next reply or push. Like a browser, it treats a carriage return as the end of a line.
func (e *emulated) next() *protocol.Reply {
	e.t.Helper()
	line, _, _ := strings.Cut(must(e.in.ReadString('\n')), "\r")
	must(e.in.ReadString('\n'))
	r := new(protocol.Reply)
	if err := json.Unmarshal([]byte(strings.TrimPrefix(line, "data: ")), r); err != nil {
		e.t.Fatalf("%q: %v", line, err)
	}
	return r
}

// send sends commands as one message.
func (e *emulated) send(commands ...string) {
	e.t.Helper()
	body := must(json.Marshal(map[string]string{"session": e.session, "data": strings.Join(commands, "\n")}))
	r := must(http.NewRequestWithContext(e.t.Context(), http.MethodPost, "http://"+e.n.addr+ws.PathEmulation, bytes.NewReader(body)))
	resp := must((&http.Transport{DisableKeepAlives: true, DialContext: e.n.dialContext}).RoundTrip(r))
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusNoContent {
		e.t.Fatalf("sending %s: %s", commands, resp.Status)
	}
}

func TestEmulatedPublishesStayInOrder(t *testing.T) {
	t.Parallel()
	const timeout = 2 * time.Second
	var reversed [][]int
	var sorted []int
	for id := 11; id <= 30; id++ {
		reversed, sorted = append(reversed, []int{41 - id}), append(sorted, id)
	}
	for name, tt := range map[string]struct {
		messages [][]int // the IDs in each message; the connect command has ID 10
		padding  int
		late     int // the ID of a command that is sent after all replies have arrived
		stored   []int
		takes    time.Duration
	}{
		"in order":                 {messages: [][]int{{11}, {12}}, stored: []int{11, 12}},
		"reversed":                 {messages: reversed, stored: sorted},
		"batches":                  {messages: [][]int{{15}, {13, 14}, {11, 12}}, stored: []int{11, 12, 13, 14, 15}},
		"one is lost":              {messages: [][]int{{13}, {12}}, stored: []int{12, 13}, takes: timeout},
		"one is overtaken":         {messages: [][]int{{12}}, late: 11, stored: []int{12}, takes: timeout},
		"too many bytes wait":      {messages: reversed[:10], padding: 800, stored: sorted[10:]},
		"IDs that are not ordered": {messages: [][]int{{5000}, {7}, {7}}, stored: []int{5000, 7, 7}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var stored []int
				n := startInMemory(t, func(c *ws.Config) {
					c.MaxMessageBytes = 1 << 10
					c.Publisher = publisherFunc(func(_ context.Context, d ingest.Draft) (ingest.Receipt, error) {
						stored = append(stored, number(t, fmt.Appendf(nil, `{"payload":%s}`, d.Payload)))
						return ingest.Receipt{}, nil
					})
				})
				e, began := dialEmulated(t, n, all(t)), time.Now()
				send := func(ids ...int) {
					var commands []string
					for _, id := range ids {
						commands = append(commands, fmt.Sprintf(`{"id":%d,"publish":{"channel":"a","data":{"type":"a.b","payload":{"n":%[1]d,"x":%q}}}}`, id, strings.Repeat("x", tt.padding)))
					}
					e.send(commands...)
				}
				for _, ids := range tt.messages {
					send(ids...)
				}
				for range tt.stored {
					if r := e.next(); r.Error != nil {
						t.Errorf("got %v", r)
					}
				}
				if tt.late != 0 {
					send(tt.late)
					if r := e.next(); r.Error.GetCode() != ws.ErrBadRequest {
						t.Errorf("the late publish got %v, want error %d", r, ws.ErrBadRequest)
					}
				}
				synctest.Wait()
				if took := time.Since(began); !slices.Equal(stored, tt.stored) || took != tt.takes {
					t.Errorf("stored %v in %v, want %v in %v", stored, took, tt.stored, tt.takes)
				}
			})
		})
	}
}
