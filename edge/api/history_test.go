package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Large events are split across several responses, each with the cursor of the next.
func TestHistoryOfLargeEvents(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t, nil)
	const small, large = 40, 70
	for range small {
		into[ingest.Receipt](t, n.do(t, "POST", "/api/channels/a/publish", `{"type":"a.b","payload":{}}`))
	}
	text := strings.Repeat("x", 60<<10)
	for range large {
		into[ingest.Receipt](t, n.do(t, "POST", "/api/channels/a/publish", fmt.Sprintf(`{"type":"a.b","payload":{"a":%q,"b":%q,"c":%q}}`, text, text, text)))
	}
	type history struct {
		Events []struct{ Seq uint64 }
		Next   uint64
	}
	const most = 12 << 20 // 4 MiB, plus the rest of the last batch
	answers, seq := 0, uint64(1)
	for next := seq; next != 0; answers++ {
		a := n.do(t, "GET", fmt.Sprintf("/api/channels/a/history?limit=1000&after=%d", next), "")
		if len(a.body) > most {
			t.Errorf("an answer has %d bytes", len(a.body))
		}
		h := into[history](t, a)
		for _, e := range h.Events {
			if seq++; e.Seq != seq {
				t.Fatalf("event %d came where %d was due", e.Seq, seq)
			}
		}
		next = h.Next
	}
	if seq != small+large || answers < 3 {
		t.Errorf("%d events came in %d answers", seq, answers)
	}
	a := n.do(t, "GET", "/api/channels/a/history?limit=1000", "")
	h := into[history](t, a)
	if last := len(h.Events); len(a.body) > most || last < 20 || last > large || h.Events[last-1].Seq != small+large || h.Events[0].Seq != uint64(small+large-last+1) {
		t.Errorf("of the newest, %d came in %d bytes", last, len(a.body))
	}
	type found struct{ Items []struct{ Events int } }
	if f := into[found](t, n.do(t, "GET", "/api/channels", "")); len(f.Items) != 1 || f.Items[0].Events > large/2 {
		t.Errorf("channels were looked for among too much: %+v", f)
	}
	if h := into[history](t, n.do(t, "GET", "/api/channels/a/history?limit=2", "")); len(h.Events) != 2 {
		t.Errorf("%d came, two were asked for", len(h.Events))
	}
}

// Every channel's history has the log's current position, whether its own events are old or missing.
func TestHistoryHasTheCurrentPosition(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	type history struct {
		Offset *uint64
		Epoch  string
	}
	want := func(path string, offset uint64) {
		t.Helper()
		a := n.do(t, "GET", "/api/channels/"+path, "")
		if h := into[history](t, a); h.Offset == nil || *h.Offset != offset || h.Epoch == "" {
			t.Errorf("%s: %s, want offset %d", path, a.body, offset)
		}
	}
	want("empty/history", 0)
	var last ingest.Receipt
	for _, channel := range []string{"quiet", "busy", "busy", "busy"} {
		last = into[ingest.Receipt](t, n.do(t, "POST", "/api/channels/"+channel+"/publish", `{"type":"a.b","payload":{}}`))
	}
	for _, path := range []string{"empty/history", "quiet/history", "busy/history", "busy/history?after=1&limit=1"} {
		want(path, last.Seq)
	}
}

func TestHistoryAfterZeroStartsAtTheOldestEvent(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	for range 5 {
		into[ingest.Receipt](t, n.do(t, "POST", "/api/channels/a/publish", `{"type":"a.b","payload":{}}`))
	}
	type history struct {
		Events []struct{ Seq uint64 }
		Next   uint64
	}
	for query, want := range map[string]string{"&after=0": "{[{1} {2}] 2}", "&after=4": "{[{5}] 0}", "": "{[{4} {5}] 0}", "&after=": "{[{4} {5}] 0}"} {
		if got := fmt.Sprint(into[history](t, n.do(t, "GET", "/api/channels/a/history?limit=2"+query, ""))); got != want {
			t.Errorf("%q: got %s, want %s", query, got, want)
		}
	}
}

func TestWeddingIDMayBeAWholeNumber(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const fields = `"type":"a.b","payload":{"weddingId":7},"weddingId":9007199254740993`
	for path, body := range map[string]string{
		"/api/channels/a/publish": `{` + fields + `}`,
		"/api/events":             `{"channels":["a"],` + fields + `}`,
		"/api/events?":            `{"events":[{"channels":["a"],` + fields + `}]}`,
	} {
		into[any](t, n.do(t, "POST", path, body))
	}
	stored := n.do(t, "GET", "/api/channels/a/history", "").body
	if strings.Count(stored, `"weddingId":"9007199254740993"`) != 3 || strings.Count(stored, `{"weddingId":7}`) != 3 {
		t.Errorf("the events are %s", stored)
	}
	for _, field := range []string{`"weddingId":1.5`, `"weddingId":1e3`, `"weddingId":true`, `"id":4`, `"weddingId":4,"other":1`} {
		if a := n.do(t, "POST", "/api/channels/a/publish", `{"type":"a.b","payload":{},`+field+`}`); a.status != 422 {
			t.Errorf("%s: %d %s", field, a.status, a.body)
		}
	}
}
