package ws_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/ws"
)

// newEchoApplication starts an application that responds with the request's data. It counts the requests.
func newEchoApplication(t *testing.T) (url string, requests *atomic.Int64) {
	t.Helper()
	requests = new(atomic.Int64)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		var q struct{ Data json.RawMessage }
		if err := json.NewDecoder(r.Body).Decode(&q); err != nil {
			t.Error(err)
		}
		_, _ = w.Write(q.Data)
	}))
	t.Cleanup(s.Close)
	return s.URL, requests
}

func TestOnlyAnObjectWithoutAnErrorSucceeds(t *testing.T) {
	t.Parallel()
	app, _ := newEchoApplication(t)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.AskConnect, c.AskSubscribe, c.RPC = app, app, app })
	for response, want := range map[string]uint32{
		`{"result":{}}`: 0,
		`{"result": {"sub":"ida"}, "error": null}`:    0,
		`{"result":{},"error":{"code":403}}`:          403,
		`{"result":null,"error":{"code":401}}`:        401,
		`{"result":{},"error":{"message":"expired"}}`: ws.ErrInternal,
		`{"result":{},"error":{}}`:                    ws.ErrInternal,
		`{"result":{},"error":"denied"}`:              ws.ErrInternal,
		`{"result":null}`:                             ws.ErrInternal,
		`{"result":true}`:                             ws.ErrInternal,
		`{"result":[]}`:                               ws.ErrInternal,
		`{"result":"{}"}`:                             ws.ErrInternal,
		`{}`:                                          ws.ErrInternal,
		`[]`:                                          ws.ErrInternal,
	} {
		user := dialConnected(t, n, grant(t, "ida", 0, nil, nil))
		for command, c := range map[string]*rawConn{
			`"connect":{"data":%s}`:                        dialRaw(t, n.addr),
			`"subscribe":{"channel":"guests:3","data":%s}`: user,
			`"rpc":{"method":"seats","data":%s}`:           user,
		} {
			command = fmt.Sprintf(command, response)
			if r := c.do(command); r.Error.GetCode() != want {
				t.Errorf("%s: got %v, want code %d", command, r, want)
			}
		}
	}
}

func TestVisitorsCannotCallTheApplication(t *testing.T) {
	t.Parallel()
	app, requests := newEchoApplication(t)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.RPC, c.Visitors = app, []string{"fairs:*"} })
	const call = `"rpc":{"method":"book","data":{"result":{"data":1}}}`
	c := dialConnected(t, n, "")
	c.subscribe("fairs:2027")
	c.ok(`"history":{"channel":"fairs:2027"}`)
	c.ok(`"refresh":{}`)
	for _, command := range []string{call, `"presence_stats":{"channel":"fairs:2027"}`} {
		if r := c.do(command); r.Error.GetCode() != ws.ErrPermissionDenied {
			t.Errorf("%s: %v", command, r)
		}
	}
	c.ok(`"unsubscribe":{"channel":"fairs:2027"}`)

	body := strings.NewReader(`{"id":1,"connect":{}}` + "\n" + `{"id":2,` + call + `}`)
	req := must(http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+n.addr+ws.PathTwoWayStream, body))
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	var reply struct {
		ID    int
		Error struct{ Code uint32 }
	}
	for d := json.NewDecoder(resp.Body); reply.ID != 2; {
		if err := d.Decode(&reply); err != nil {
			t.Fatal(err)
		}
	}
	if reply.Error.Code != ws.ErrPermissionDenied || requests.Load() != 0 {
		t.Errorf("over HTTP: got %+v; the application got %d requests", reply, requests.Load())
	}
	dialConnected(t, n, all(t)).ok(call)
}

// shortLines is a log that fails the test if a line is long.
type shortLines struct{ t *testing.T }

func (w shortLines) Write(line []byte) (int, error) {
	if len(line) > 8<<10 {
		w.t.Errorf("a log line has %d bytes: %.200s", len(line), line)
	}
	return len(line), nil
}

func TestOversizedClientStringsAreNotRepeated(t *testing.T) {
	t.Parallel()
	app, _ := newEchoApplication(t)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.RPC, c.Logger = app, zerolog.New(shortLines{t}) })
	long := strings.Repeat("q", 30_000)
	encode := base64.RawURLEncoding.EncodeToString
	token := encode([]byte(`{"alg":"HS256"}`)) + "." + encode([]byte(`{"exp":"`+long+`"}`)) + ".AAAA"
	c := dialConnected(t, n, all(t))
	c.ok(fmt.Sprintf(`"rpc":{"method":%q,"data":{"result":{}}}`, long[:256]))
	for command, want := range map[string]uint32{
		fmt.Sprintf(`"rpc":{"method":%q}`, long[:257]):                       ws.ErrBadRequest,
		fmt.Sprintf(`"rpc":{"method":%q}`, long):                             ws.ErrBadRequest,
		fmt.Sprintf(`"history":{"channel":%q}`, long):                        ws.ErrUnknownChannel,
		fmt.Sprintf(`"subscribe":{"channel":"a","token":%q}`, token):         ws.ErrPermissionDenied,
		fmt.Sprintf(`"publish":{"channel":%q,"data":{%q:1}}`, channel, long): http.StatusUnprocessableEntity,
	} {
		if r := c.do(command); r.Error.GetCode() != want || len(r.Error.GetMessage()) > 5<<10 {
			t.Errorf("%.60s: got code %d with %d bytes, want %d", command, r.Error.GetCode(), len(r.Error.GetMessage()), want)
		}
	}
	c.send(fmt.Sprintf(`{"id":99,"refresh":{"token":%q}}`, token))
	c.wantClose(ws.CloseInvalidToken)
}
