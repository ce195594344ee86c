package season_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

const listChannel = "wedsync:weddings"

// A screen is a page that stays open for a whole run, and knows only what its live channels send.
type screen struct {
	viewer string
	key    string // the API key of the same viewer
	client *wsclient.Client
	panes  []*pane
	// address tells a disconnected client where to go. A stopped node's port may be another run's by then.
	address chan string
}

// A pane shows one channel, which must equal the response from a path.
type pane struct {
	channel, path string
	mayEnd        bool // the viewer can lose access, and then subscribes again

	mu    sync.Mutex
	shown object // the payload, or a list's rows by ID; nil if it shows nothing
	ended bool
}

// openScreens opens the planner's screen, the first couple's and the first supplier's.
func (w *world) openScreens() {
	planner := w.openScreen("planner", nil)
	couple := w.openScreen("couple", object{"coupleId": w.weddings[0].id})
	supplier := w.openScreen("supplier", w.suppliers[0].owner())
	w.screens = []*screen{planner, couple, supplier}
	for _, s := range w.screens {
		s.panes = []*pane{{channel: listChannel, path: "/api/weddings"}}
		for _, wed := range w.weddings {
			s.panes = append(s.panes, &pane{channel: "wedsync:wedding:" + wed.id, path: wed.path(), mayEnd: s == supplier})
			if s == planner {
				s.panes = append(s.panes, &pane{channel: "wedsync:recipients:" + wed.id, path: wed.path() + "/recipients"})
			}
		}
		for _, p := range s.panes {
			s.subscribe(w.ctx, p)
		}
	}
}

func (w *world) openScreen(viewer string, owner object) *screen {
	s := &screen{viewer: viewer, key: adminKey, address: make(chan string)}
	claims := jwt.MapClaims{"sub": viewer, "exp": afterSeason, "channels": []string{"wedsync:**"}, "weddingViewer": object{"planner": true}}
	if owner != nil {
		claims["weddingViewer"] = object{"owner": owner}
		key := object{"name": viewer, "owner": owner, "scopes": []string{"weddings:read"}}
		s.key = decode[struct{ Key string }](w.call("POST /api/keys", key)).Key
	}
	first := w.nextURL()
	go func() { s.address <- first }()
	s.client = must.Get(wsclient.Config{
		URL:     "ws://127.0.0.1/connection/websocket",
		Token:   must.Get(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(tokenKey))),
		Network: s.dial, DialTimeout: patience, CommandTimeout: patience, PingSlack: patience, MinDelay: 10 * time.Millisecond,
	}.Dial(w.ctx))
	w.onClose(s.client.Close)
	return s
}

func (s *screen) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	select {
	case address := <-s.address:
		return (&net.Dialer{}).DialContext(ctx, network, strings.TrimPrefix(address, "http://"))
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *screen) subscribe(ctx context.Context, p *pane) {
	must.Do(s.client.Subscribe(ctx, wsclient.Subscribe{Channel: p.channel, Publication: p.apply, Lost: p.end}))
}

func (p *pane) apply(pub wsclient.Publication) {
	payload := must.Get(pub.Event()).Payload
	p.mu.Lock()
	defer p.mu.Unlock()
	var change struct {
		Reset   bool
		Removed []string
	}
	if p.channel == listChannel {
		must.Do(json.Unmarshal(payload, &change))
	}
	if p.channel != listChannel || change.Reset {
		p.shown = object{}
	}
	for _, id := range change.Removed {
		delete(p.shown, id)
	}
	maps.Copy(p.shown, p.read(payload))
}

// read returns a payload or a response in the form of pane.shown.
func (p *pane) read(data []byte) object {
	var all object
	must.Do(json.Unmarshal(data, &all))
	if p.channel != listChannel {
		return all
	}
	rows := object{}
	for _, row := range all["items"].([]any) {
		rows[row.(object)["id"].(string)] = row
	}
	return rows
}

func (p *pane) end(error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.shown, p.ended = nil, true
}

// reopens reports, once, that the pane must subscribe again.
func (p *pane) reopens() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	ended := p.ended
	p.ended = false
	return ended && p.mayEnd
}

// differenceFrom returns "" if the pane shows a response.
func (p *pane) differenceFrom(r response) string {
	var want object
	if r.status != http.StatusNotFound {
		want = p.read([]byte(r.ok().body))
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(want)), maps.Keys(p.shown)) {
		shown, wanted := must.Get(json.Marshal(p.shown[name])), must.Get(json.Marshal(want[name]))
		if !slices.Equal(shown, wanted) {
			return fmt.Sprintf("%s shows %s as %s, but the API has %s", p.channel, name, shown, wanted)
		}
	}
	return ""
}

// checkScreens waits until each screen equals the API, and otherwise stops the run. Live channels work in real time.
func (w *world) checkScreens() {
	for _, s := range w.screens {
		for _, p := range s.panes {
			w.awaitPane(s, p)
		}
	}
}

func (w *world) awaitPane(s *screen, p *pane) {
	deadline := time.Now().Add(testkit.Timeout)
	w.await("a screen", func() bool {
		difference := cmp.Or(w.reconnect(s, p), p.differenceFrom(w.callAs(s.key, "GET "+p.path, nil)))
		if difference != "" && time.Now().After(deadline) {
			must.Failf("on the %s's screen, %s", s.viewer, difference)
		}
		return difference == ""
	})
}

// reconnect lets a screen return to any node. It returns "" once the screen is connected.
func (w *world) reconnect(s *screen, p *pane) string {
	if !s.client.Connected() {
		select {
		case s.address <- w.nextURL():
		default:
		}
		return "there is no connection"
	}
	if p.reopens() {
		s.subscribe(w.ctx, p)
	}
	return ""
}

func TestScreenCheckCanFail(t *testing.T) {
	t.Parallel()
	p := &pane{channel: listChannel}
	p.apply(wsclient.Publication{Data: []byte(`{"payload":{"reset":true,"items":[{"id":"a","version":1}]}}`)})
	for rows, differs := range map[string]bool{
		`{"id":"a","version":1}`: false, `{"id":"a","version":2}`: true, `{"id":"a","version":1},{"id":"b"}`: true, ``: true,
	} {
		if got := p.differenceFrom(response{status: http.StatusOK, body: `{"items":[` + rows + `]}`}); (got != "") != differs {
			t.Errorf("%s: got %q", rows, got)
		}
	}
}
