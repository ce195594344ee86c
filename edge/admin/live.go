package admin

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/problem"
)

// What is live is made once for all who look at the same: same address, same rights.
const (
	liveEvery = time.Second      // a view is made anew
	liveShare = 20               // or as much rarer as keeps its making under one part in so many of a processor, and that of all views under one processor
	liveRest  = 2 * time.Second  // but no rarer than this: its making may have waited for a node that is gone
	liveBeat  = 2 * time.Second  // browsers are told so often that what they show is of now
	liveWrite = 10 * time.Second // a browser may take that long to read
)

// maxViews is how many different views are open of those who have the same rights. Each costs, however few see it.
const maxViews = 200

// live has the views that are open.
type live struct {
	log     zerolog.Logger
	ctx     context.Context // of all views, ended by shutdown
	stop    context.CancelFunc
	running sync.WaitGroup
	squeezer

	mu    sync.Mutex
	views map[string]*view
}

func newLive(log zerolog.Logger) *live {
	ctx, stop := context.WithCancel(context.Background())
	return &live{log: log, ctx: ctx, stop: stop, views: map[string]*view{}}
}

// view is what some see.
type view struct {
	rights  string // "": it is what is around all pages
	stop    context.CancelFunc
	readers int // under live.mu

	mu      sync.Mutex
	changed chan struct{} // closed with each change, and replaced
	version uint64        // of the last change
	made    time.Time     // when it was made last
	frames  []frame
}

// frame is an event to send.
type frame struct {
	id      string
	version uint64
	data    []byte
	zipped  []byte // data as squeeze has it
}

// shutdown ends all views.
func (l *live) shutdown(ctx context.Context) error {
	l.mu.Lock() // nobody joins any more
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

// around is the address of what is around all pages.
const around = ""

// join returns the view of an address for those with these rights, and what to call in the end. The first who comes
// brings how it is made.
func (l *live) join(address, rights string, made func(context.Context) ([]part, error)) (*view, func(), error) {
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

// open counts the views of those with these rights.
func (l *live) open(rights string) (n int) {
	for _, v := range l.views {
		if v.rights == rights {
			n++
		}
	}
	return n
}

// pause is how long a view rests whose making took that long.
func (l *live) pause(took time.Duration) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return min(max(liveEvery, took*time.Duration(max(liveShare, len(l.views)))), liveRest)
}

// run makes a view anew until ctx ends.
func (l *live) run(ctx context.Context, v *view, made func(context.Context) ([]part, error)) {
	for {
		begun := time.Now()
		frames, err := l.frames(ctx, made)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			frames = []frame{trouble(problem.Of(err).Detail)}
		}
		v.change(frames, err == nil, l.squeeze)
		wait := time.NewTimer(l.pause(time.Since(begun)))
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			return
		}
	}
}

// trouble tells why what is shown is old; nothing where it is not.
func trouble(why string) frame { return frame{id: "trouble", data: sse("trouble", []byte(why))} }

// frames makes a view. What panics is of one page, as where a request asks for it, and not the end of the node.
func (l *live) frames(ctx context.Context, made func(context.Context) ([]part, error)) (_ []frame, err error) {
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
		if err := p.body.Render(ctx, &b); err != nil {
			if ctx.Err() != nil { // nobody looks any more
				return nil, err
			}
			l.log.Error().Err(err).Str("part", p.id).Msg("could not render a live part of a page")
			return nil, err
		}
		frames = append(frames, frame{id: p.id, data: sse(p.id, b.Bytes())})
	}
	return frames, nil
}

// change takes frames in, of which some may be new. They are all there is if the view was made.
func (v *view) change(frames []frame, made bool, squeeze func([]byte) []byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if made {
		v.made = time.Now()
	}
	news := false
	for _, f := range frames {
		at := -1
		for i := range v.frames {
			if v.frames[i].id == f.id {
				at = i
			}
		}
		switch {
		case at < 0:
			v.frames = append(v.frames, frame{id: f.id})
			at = len(v.frames) - 1
		case bytes.Equal(v.frames[at].data, f.data):
			continue
		}
		f.version, f.zipped, news = v.version+1, squeeze(f.data), true
		v.frames[at] = f
	}
	if news {
		v.version++
		close(v.changed)
		v.changed = make(chan struct{})
	}
}

// since returns what changed after a version, the version that it is at now, and what is closed when there is more.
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

// age is how old the view is.
func (v *view) age() time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	return time.Since(v.made)
}

// sse writes an event as https://html.spec.whatwg.org/multipage/server-sent-events.html has it.
func sse(name string, data []byte) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "event: %s\n", name)
	for line := range strings.SplitSeq(strings.ReplaceAll(string(data), "\r", "\n"), "\n") {
		fmt.Fprintf(&b, "data: %s\n", line)
	}
	b.WriteByte('\n')
	return b.Bytes()
}

// showLive sends the live parts of a page until the browser goes, the session ends or the node stops.
func (a *Admin) showLive(w http.ResponseWriter, v *visit, p *page) {
	if !v.may(p.scope) {
		a.fail(w, v, problem.New(problem.ScopeMissing, "this page requires the scope %s", p.scope))
		return
	}
	as := func(ctx context.Context) *visit {
		own := *v
		own.Request, own.page = v.WithContext(ctx), p
		return &own
	}
	view, leave, err := a.live.join(v.URL.Path+"?"+v.URL.RawQuery, v.Caller().Rights(), func(ctx context.Context) ([]part, error) {
		s, err := p.open(as(ctx))
		return s.live, err
	})
	if err != nil {
		a.fail(w, v, err)
		return
	}
	defer leave()
	shell, leaveShell, err := a.live.join(around, v.Caller().Rights(), func(ctx context.Context) ([]part, error) { return as(ctx).around(), nil })
	if err != nil {
		a.fail(w, v, err)
		return
	}
	defer leaveShell()
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // of a proxy in between
	c := http.NewResponseController(w)
	_ = c.SetReadDeadline(time.Time{}) // else the server's own, for a whole request, ends it
	zipped := takesZipped(v.Request)
	if zipped {
		h.Set("Content-Encoding", "gzip")
		_, _ = w.Write(gzipHead) // what is sent next tells whether somebody reads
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
	a.follow(v, view, shell, send)
}

// follow sends what changes in a page and around it, and whether that is of now. Who is signed out is told so.
func (a *Admin) follow(v *visit, page, around *view, send func(...frame) bool) {
	own := func(text []byte) frame { return frame{data: text, zipped: a.live.squeeze(text)} }
	tick := time.NewTicker(liveEvery)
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
			if f.id != "trouble" { // that is of the page
				changed = append(changed, f)
			}
		}
		if _, err := a.cfg.Sessions.Look(v.token); err != nil {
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
		case <-tick.C: // has the session ended?
		case <-v.Context().Done():
			return
		case <-a.live.ctx.Done():
			return
		}
	}
}
