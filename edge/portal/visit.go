package portal

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	sessionCookie = "wedsync_portal"
	enterPath     = "/portal/enter"
	maxForm       = 64 << 10 // bytes
)

// visit is a request of a guest.
type visit struct {
	*http.Request
	api.Local
	*texts
	portal  *Portal
	page    api.PortalPage
	invited *access.Invitation
}

// now is the time by the node's clock.
func (v *visit) now() time.Time { return v.portal.cfg.Now() }

// protect is before all that is served: it says what browsers may do with it, and refuses what pages of other origins send.
func (p *Portal) protect(h http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", p.policy(""))
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Permissions-Policy", "camera=(), geolocation=(), microphone=()")
		r.Body = http.MaxBytesReader(w, r.Body, maxForm)
		p.same.Handler(h).ServeHTTP(w, r)
	})
}

// policy lets a page load what this node serves, and the planner's logo.
func (p *Portal) policy(logo string) string {
	images := "'self'"
	if u, err := url.Parse(logo); err == nil && u.Host != "" {
		images += " " + u.Scheme + "://" + u.Host
	}
	return "default-src 'none'; script-src 'self'; style-src 'self'; img-src " + images +
		"; form-action 'self'; base-uri 'none'; frame-ancestors " + p.frames
}

func (p *Portal) refuseOrigin(w http.ResponseWriter, r *http.Request) {
	problem.Write(w, r, problem.New(problem.OriginNotAllowed, "cross-origin requests are not allowed; submit the form from the portal"))
}

// guest serves who came by a link; others are told how to.
func (p *Portal) guest(h func(http.ResponseWriter, *visit)) http.Handler {
	return p.protect(func(w http.ResponseWriter, r *http.Request) {
		v, err := p.visitOf(r)
		if err != nil {
			p.turnAway(w, r)
			return
		}
		w.Header().Set("Content-Security-Policy", p.policy(v.page.Logo))
		h(w, v)
	})
}

func (p *Portal) visitOf(r *http.Request) (*visit, error) {
	c, err := r.Cookie(sessionCookie)
	if err != nil {
		return nil, err
	}
	who, invited, err := p.cfg.Sessions.Guest(c.Value)
	if err != nil {
		return nil, err
	}
	v := &visit{Request: r, Local: p.cfg.API.As(who, r), portal: p, invited: invited}
	if err := json.Unmarshal(invited.Page, &v.page); err != nil {
		return nil, err
	}
	v.texts = textsIn(v.page.Language)
	return v, nil
}

func (p *Portal) routeEntry(mux *http.ServeMux) {
	mux.Handle("GET "+enterPath, p.protect(p.askIn))
	mux.Handle("POST "+enterPath, p.protect(p.enter))
}

// askIn has the page itself open the link: what only looks at links, such as a mail scanner, uses none up.
func (p *Portal) askIn(w http.ResponseWriter, r *http.Request) {
	t := textsFor(r)
	p.send(w, r, http.StatusOK, bare(p, t, t.opening, entry(t, r.URL.Query().Get("link"))))
}

func (p *Portal) enter(w http.ResponseWriter, r *http.Request) {
	token, err := p.cfg.Sessions.Accept(r.Context(), r.PostFormValue("link"))
	switch {
	case errors.Is(err, access.ErrUnknown), errors.Is(err, access.ErrExpired):
		if _, err := p.visitOf(r); err != nil { // who reloads the link is in already
			p.turnAway(w, r)
			return
		}
	case err != nil:
		p.cfg.Logger.Error().Err(err).Msg("could not store a portal session")
		t := textsFor(r)
		p.send(w, r, http.StatusServiceUnavailable, bare(p, t, t.broken, note(t.broken, t.tryAgain)))
		return
	default:
		http.SetCookie(w, p.cookie(r, token.Reveal()))
	}
	http.Redirect(w, r, home, http.StatusSeeOther)
}

// cookie is the session's. In a frame of another site browsers keep none but those that are kept for that site alone.
func (p *Portal) cookie(r *http.Request, token string) *http.Cookie {
	c := &http.Cookie{
		Name: sessionCookie, Value: token, Path: home, MaxAge: int(access.SessionAge / time.Second), HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: !access.Loopback(r.Host),
	}
	if len(p.cfg.Frames) > 0 {
		c.SameSite, c.Secure, c.Partitioned = http.SameSiteNoneMode, true, true
	}
	return c
}

// turnAway tells who has no session how to get one.
func (p *Portal) turnAway(w http.ResponseWriter, r *http.Request) {
	t := textsFor(r)
	p.send(w, r, http.StatusUnauthorized, bare(p, t, t.ended, turnedAway(t)))
}

// nothing is at every other address.
func (p *Portal) nothing(w http.ResponseWriter, v *visit) {
	p.fail(w, v, problem.New(problem.NotFound, "there is no page at %.200q", v.URL.Path))
}

// fail tells in plain words that something went wrong. What the API says is for who runs the node.
func (p *Portal) fail(w http.ResponseWriter, v *visit, err error) {
	told := problem.Of(err)
	if o, ok := w.(problem.Observer); ok {
		o.Observe(told)
	}
	title, text := v.broken, v.tryAgain
	if told.Status == http.StatusNotFound {
		title, text = v.gone, v.goneText
	}
	p.send(w, v.Request, told.Status, layout(v, title, "", note(title, text)))
}

// show sends a page.
func (p *Portal) show(w http.ResponseWriter, v *visit, title, path string, body templ.Component) {
	p.send(w, v.Request, http.StatusOK, layout(v, title, path, body))
}

// goOn leads from what was done back to a page, which says what was done.
func goOn(w http.ResponseWriter, v *visit, path, did string) {
	http.Redirect(w, v.Request, path+"?did="+did, http.StatusSeeOther)
}

// send renders and sends what is never to be kept.
func (p *Portal) send(w http.ResponseWriter, r *http.Request, status int, body templ.Component) {
	var b bytes.Buffer
	if err := body.Render(r.Context(), &b); err != nil {
		p.cfg.Logger.Error().Err(err).Str("route", r.Pattern).Msg("could not render a page")
		problem.Write(w, r, problem.New(problem.Internal, "the page could not be rendered; see the node's log for details"))
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(b.Bytes())
}
