package ws_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/wedsync/wedsync/edge/ws"
)

// Lines of embedded JSON may end with CRLF, which must not split a server-sent event. Line breaks in strings stay.
func TestIndentedJSONOverSSE(t *testing.T) {
	t.Parallel()
	const indented, want = "{\r\n\t\"note\": \"a\\r\\nb\"\r\n}", "{\t\"note\": \"a\\r\\nb\"}"
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"result":{"sub":"ida","channels":["a"],"presence":["a"],"info":%s,"data":%[1]s}}`, indented)
	}))
	t.Cleanup(app.Close)
	e := dialEmulated(t, startNode(t, openJournal(t), func(c *ws.Config) { c.RPC, c.AskConnect = app.URL, app.URL }), "")
	e.send(`{"id":11,"rpc":{"method":"m"}}`)
	if r := e.next(); string(r.Rpc.GetData()) != want {
		t.Errorf("the call returned %v, want %q", r, want)
	}
	e.send(`{"id":12,"subscribe":{"channel":"a","join_leave":true}}`)
	e.next()
	if r := e.next(); string(r.Push.GetJoin().GetInfo().GetConnInfo()) != want {
		t.Errorf("got %v, want a join with %q", r, want)
	}
}
