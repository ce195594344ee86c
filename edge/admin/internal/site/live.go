package site

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/edge/problem"
)

// A live view is rendered once for all browsers that have the same URL and the same rights.
const (
	LiveEvery = time.Second      // shortest pause between renders
	liveShare = 20               // a slow view pauses longer, to use at most 1/liveShare of a core (all views: one core)
	liveRest  = 2 * time.Second  // longest pause; a render may be slow only because it waited for a dead node
	liveBeat  = 2 * time.Second  // interval of the heartbeat that tells browsers the page is current
	liveWrite = 10 * time.Second // write timeout
)

// maxViews limits the distinct admin pages that are open with the same permissions; if exceeded: too_many_connections. Each costs CPU.
const maxViews = 200

// live manages the open views.
type live struct {
	log     zerolog.Logger
	ctx     context.Context // parent of every view's context; cancelled by shutdown
	stop    context.CancelFunc
	running sync.WaitGroup
	compressor

	mu    sync.Mutex
	views map[string]*view
}

func newLive(log zerolog.Logger) *live {
	ctx, stop := context.WithCancel(context.Background())
	return &live{log: log, ctx: ctx, stop: stop, views: map[string]*view{}}
}

// view is the rendered live parts of one URL for one set of rights.
type view struct {
	rights  string // empty for the view of the banner and badges
	stop    context.CancelFunc
	readers int // guarded by live.mu

	mu      sync.Mutex
	changed chan struct{} // closed and replaced on every change
	version uint64        // incremented on every change
	made    time.Time     // time of the last successful render
	frames  []frame
}

// frame is one server-sent event.
type frame struct {
	id      string
	version uint64
	data    []byte
	zipped  []byte // data, compressed
}

// shutdown stops all views and waits for their goroutines, or until ctx is done.
func (l *live) shutdown(ctx context.Context) error {
	l.mu.Lock() // prevents join from starting a new view
	l.stop()
	l.mu.Unlock()
	ended := make(chan struct{})
	go func() { defer close(ended); l.running.Wait() }()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// background runs a task that shutdown cancels and waits for. After shutdown, it does nothing.
func (l *live) background(task func(context.Context)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ctx.Err() == nil {
		l.running.Go(func() { task(l.ctx) })
	}
}

// around is the address of the view that all pages share: the banner and the badges.
const around = ""

// join returns the view for an address and set of rights, and a function that the caller must call when it is
// done. The first caller starts the view, and its made function renders it for everyone.
func (l *live) join(address, rights string, made func(context.Context) ([]Part, error)) (*view, func(), error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ctx.Err() != nil {
		return nil, nil, problem.New(problem.ShuttingDown, "the node is shutting down")
	}
	key := address + " " + rights
	v := l.views[key]
	if v == nil {
		if address != around && l.open(rights) >= maxViews {
			return nil, nil, problem.New(problem.TooManyConnections, "%d pages are already open with these permissions; close some and try again", maxViews).After(liveBeat)
		}
		ctx, stop := context.WithCancel(l.ctx)
		v = &view{stop: stop, changed: make(chan struct{})}
		if address != around {
			v.rights = rights
		}
		l.views[key] = v
		l.running.Go(func() { l.run(ctx, v, made) })
	}
	v.readers++
	return v, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if v.readers--; v.readers == 0 {
			delete(l.views, key)
			v.stop()
		}
	}, nil
}

// open counts the views with the given rights. The caller must hold l.mu.
func (l *live) open(rights string) (n int) {
	for _, v := range l.views {
		if v.rights == rights {
			n++
		}
	}
	return n
}

// pause returns how long to wait before the next render, given how long the last one took.
func (l *live) pause(took time.Duration) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return min(max(LiveEvery, took*time.Duration(max(liveShare, len(l.views)))), liveRest)
}

// run renders a view repeatedly until ctx is done.
func (l *live) run(ctx context.Context, v *view, made func(context.Context) ([]Part, error)) {
	for {
		begun := time.Now()
		frames, err := l.frames(ctx, made)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			frames = []frame{trouble(problem.Of(err).Detail)}
		}
		v.change(frames, err == nil, l.compress)
		if !backoff.Sleep(ctx, l.pause(time.Since(begun))) {
			return
		}
	}
}

// trouble returns the frame that tells the browser why the page is stale. An empty reason clears the message.
func trouble(why string) frame { return frame{id: "trouble", data: sse("trouble", []byte(why))} }

// frames renders a view. It recovers from panics, as net/http does for requests, so that one page cannot crash the
// node.
func (l *live) frames(ctx context.Context, made func(context.Context) ([]Part, error)) (_ []frame, err error) {
	defer func() {
		if broke := recover(); broke != nil {
			l.log.Error().Interface("panic", broke).Bytes("stack", debug.Stack()).Msg("a live page panicked")
			err = problem.New(problem.Internal, "the page could not be updated; see the node's log for details")
		}
	}()
	parts, err := made(ctx)
	if err != nil {
		return nil, err
	}
	frames := []frame{trouble("")}
	for _, p := range parts {
		var b bytes.Buffer
		if err := p.Body.Render(ctx, &b); err != nil {
			if ctx.Err() != nil { // the last browser has disconnected
				return nil, err
			}
			l.log.Error().Err(err).Str("part", p.ID).Msg("could not render a live part of a page")
			return nil, err
		}
		frames = append(frames, frame{id: p.ID, data: sse(p.ID, b.Bytes())})
	}
	return frames, nil
}

// change stores the frames and wakes the readers if any frame changed. made reports whether the render succeeded.
func (v *view) change(frames []frame, made bool, compress func([]byte) []byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if made {
		v.made = time.Now()
	}
	news := false
	for _, f := range frames {
		at := slices.IndexFunc(v.frames, func(old frame) bool { return old.id == f.id })
		switch {
		case at < 0:
			v.frames = append(v.frames, frame{id: f.id})
			at = len(v.frames) - 1
		case bytes.Equal(v.frames[at].data, f.data):
			continue
		}
		f.version, f.zipped, news = v.version+1, compress(f.data), true
		v.frames[at] = f
	}
	if news {
		v.version++
		close(v.changed)
		v.changed = make(chan struct{})
	}
}

// since returns the frames that changed after a version, the current version, and a channel that is closed on the
// next change.
func (v *view) since(version uint64) (changed []frame, now uint64, more <-chan struct{}) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, f := range v.frames {
		if f.version > version {
			changed = append(changed, f)
		}
	}
	return changed, v.version, v.changed
}

// age returns the time since the last successful render.
func (v *view) age() time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	return time.Since(v.made)
}

// sse encodes a server-sent event (https://html.spec.whatwg.org/multipage/server-sent-events.html).
func sse(name string, data []byte) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "event: %s\n", name)
	for line := range strings.SplitSeq(strings.ReplaceAll(string(data), "\r", "\n"), "\n") {
		fmt.Fprintf(&b, "data: %s\n", line)
	}
	b.WriteByte('\n')
	return b.Bytes()
}

// showLive streams a page's live parts until the browser disconnects, the session expires or the node stops.
func (srv *Server) showLive(w http.ResponseWriter, v *Visit, p *Page) {
	if err := p.refusal(v); err != nil {
		srv.Fail(w, v, err)
		return
	}
	as := func(ctx context.Context) *Visit {
		own := *v
		own.Request, own.page = v.WithContext(ctx), p
		return &own
	}
	view, leave, err := srv.live.join(v.URL.Path+"?"+v.URL.RawQuery, v.Caller().Rights(), func(ctx context.Context) ([]Part, error) {
		s, err := p.open(as(ctx))
		return s.Live, err
	})
	if err != nil {
		srv.Fail(w, v, err)
		return
	}
	defer leave()
	shell, leaveShell, err := srv.live.join(around, v.Caller().Rights(), func(ctx context.Context) ([]Part, error) { return as(ctx).around(), nil })
	if err != nil {
		srv.Fail(w, v, err)
		return
	}
	defer leaveShell()
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // disables buffering in reverse proxies
	c := http.NewResponseController(w)
	_ = c.SetReadDeadline(time.Time{}) // the server's request timeout would close the stream
	zipped := takesZipped(v.Request)
	if zipped {
		h.Set("Content-Encoding", "gzip")
		_, _ = w.Write(gzipHead) // the next write detects a closed connection
	}
	send := func(frames ...frame) bool {
		_ = c.SetWriteDeadline(time.Now().Add(liveWrite))
		for _, f := range frames {
			body := f.data
			if zipped {
				body = f.zipped
			}
			if _, err := w.Write(body); err != nil {
				return false
			}
		}
		return c.Flush() == nil
	}
	srv.follow(v, view, shell, send)
}

// follow sends heartbeats and the changes to a page and its banner. When the session expires or its person gets
// another role, it sends a "signed-out" event and returns.
func (srv *Server) follow(v *Visit, page, around *view, send func(...frame) bool) {
	own := func(text []byte) frame { return frame{data: text, zipped: srv.live.compress(text)} }
	tick := time.NewTicker(LiveEvery)
	defer tick.Stop()
	beat := time.Time{}
	if !send(own([]byte("retry: 2000\n\n"))) {
		return
	}
	var version, versionAround uint64
	for {
		changed, now, more := page.since(version)
		others, nowAround, moreAround := around.since(versionAround)
		version, versionAround = now, nowAround
		for _, f := range others {
			if f.id != "trouble" { // only the page's own errors are reported
				changed = append(changed, f)
			}
		}
		if who, err := srv.Config.Sessions.Look(v.Token); err != nil || who != v.Caller() && srv.Config.API.As(who, v.Request).Rights() != v.Caller().Rights() {
			send(own(sse("signed-out", nil)))
			return
		}
		if time.Since(beat) >= liveBeat && page.age() < 2*liveRest {
			changed, beat = append(changed, own(sse("beat", nil))), time.Now()
		}
		if len(changed) > 0 && !send(changed...) {
			return
		}
		select {
		case <-more:
		case <-moreAround:
		case <-tick.C: // check the session again
		case <-v.Context().Done():
			return
		case <-srv.live.ctx.Done():
			return
		}
	}
}
