package portal

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/guests"
)

const (
	sessionCookie = "wedsync_portal"
	enterPath     = "/portal/enter"
	maxForm       = 64 << 10 // size of a form sent from the portal; if exceeded: body_too_large
)

// visit is a request from a guest with a valid session.
type visit struct {
	*http.Request
	*api.Services
	lang
	w       http.ResponseWriter // only for reporting problems; see observe
	portal  *Portal
	page    guests.PortalPage
	invited *access.Invitation
	caller  op.Caller
}

// Context returns the request's context, in which the services act for the guest.
func (v *visit) Context() context.Context { return op.WithCaller(v.Request.Context(), v.caller) }

func (v *visit) now() time.Time { return v.portal.cfg.Now() }

// protect wraps a handler. It sets the security headers, limits the body size and rejects cross-origin requests.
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

// policy returns a content security policy that allows only this node's resources and the planner's logo.
func (p *Portal) policy(logo string) string {
	return "default-src 'none'; script-src 'self'; style-src 'self'; img-src " + imageSources(logo) +
		"; form-action 'self'; base-uri 'none'; frame-ancestors " + p.frames
}

func imageSources(logo string) string {
	if u, err := url.Parse(logo); err == nil && u.Host != "" {
		return "'self' " + u.Scheme + "://" + u.Host
	}
	return "'self'"
}

func (p *Portal) refuseOrigin(w http.ResponseWriter, r *http.Request) {
	problem.Write(w, r, problem.New(problem.OriginNotAllowed, "cross-origin requests are not allowed; submit the form from the portal"))
}

// handler returns the response to a guest's request. If there is an error, an error page is shown instead.
type handler func(*visit) (http.Handler, error)

// guest wraps a handler that needs a session. Visitors without one see how to get a new link.
func (p *Portal) guest(h handler) http.Handler {
	return p.protect(func(w http.ResponseWriter, r *http.Request) {
		v, err := p.visitOf(r)
		if err != nil {
			p.denyAccess(w, r)
			return
		}
		v.w = w
		w.Header().Set("Content-Security-Policy", p.policy(v.page.Logo))
		if err = v.loadChannels(); err == nil {
			err = readForm(r)
		}
		var response http.Handler
		if err == nil {
			response, err = h(v)
		}
		if err != nil { // the API's error details are meant for operators, so guests do not see them
			status, title, text := v.explain(w, err)
			response = v.show(status, title, "", note(title, text))
		}
		response.ServeHTTP(w, r)
	})
}

// loadChannels gives the visit the channels of the owner's newest link, which may be newer than the session.
func (v *visit) loadChannels() error {
	g, err := v.portal.cfg.Calendars.grantOf(v.Context(), ownerID(v.invited.Owner))
	if err != nil {
		return logUnavailable(err)
	}
	if g != nil {
		current := *v.invited
		current.Channels, v.invited = g.Channels, &current
		v.caller = v.portal.cfg.API.As(v.invited.Caller(), v.Request)
	}
	return nil
}

func (p *Portal) visitOf(r *http.Request) (*visit, error) {
	who, invited, err := p.cfg.Sessions.Guest(sessionOf(r))
	if err != nil {
		return nil, err
	}
	v := &visit{Request: r, Services: p.cfg.API.Services, caller: p.cfg.API.As(who, r), portal: p, invited: invited}
	if err := json.Unmarshal(invited.Page, &v.page); err != nil {
		return nil, err
	}
	v.lang = portalLang(v.page.Language)
	return v, nil
}

// showEntry shows a form that redeems the link with a POST. A GET, such as from a mail scanner, does not use it
// up.
func (p *Portal) showEntry(w http.ResponseWriter, r *http.Request) {
	l := portalLangFor(r)
	p.send(w, r, http.StatusOK, bare(p, l, l.say("Opening your page"), landing(l, r.URL.Query().Get("link"))))
}

func (p *Portal) enter(w http.ResponseWriter, r *http.Request) {
	if err := readForm(r); err != nil {
		p.failBare(w, r, err)
		return
	}
	token, err := p.cfg.Sessions.Accept(r.Context(), r.PostFormValue("link"))
	switch {
	case errors.Is(err, access.ErrUnknown), errors.Is(err, access.ErrExpired):
		if _, err := p.visitOf(r); err != nil { // a guest who reloads the link already has a session
			p.denyAccess(w, r)
			return
		}
	case err != nil:
		p.failBare(w, r, logUnavailable(err))
		return
	default:
		http.SetCookie(w, p.cookie(r, token.Reveal()))
	}
	http.Redirect(w, r, home, http.StatusSeeOther)
}

// cookie returns the session cookie. Inside a cross-site frame, browsers accept only partitioned cookies.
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

// denyAccess shows a visitor without a session how to get one.
func (p *Portal) denyAccess(w http.ResponseWriter, r *http.Request) {
	l := portalLangFor(r)
	p.send(w, r, http.StatusUnauthorized, bare(p, l, l.say("Please open this page again"), sessionExpired(l)))
}

// notFound handles every unknown path.
func (p *Portal) notFound(v *visit) (http.Handler, error) {
	return nil, problem.New(problem.NotFound, "there is no page at %.200q", v.URL.Path)
}

// failBare shows an error page to a visitor without a session.
func (p *Portal) failBare(w http.ResponseWriter, r *http.Request, err error) {
	l := portalLangFor(r)
	status, title, text := l.explain(w, err)
	p.send(w, r, status, bare(p, l, title, note(title, text)))
}

// explain reports an error to the server's log and metrics, and returns the contents of its page.
func (l lang) explain(w http.ResponseWriter, err error) (status int, title, text string) {
	told := problem.Of(err)
	observe(w, told)
	switch {
	case told.Status == http.StatusNotFound:
		return told.Status, l.say("Page not found"), l.say("It may have been changed or removed. Please choose a page from the menu.")
	case told.Status == http.StatusRequestEntityTooLarge:
		return told.Status, l.say("Your entry is too long"), l.say("Nothing was saved. Please go back and shorten what you entered.")
	case atLimit(err):
		return told.Status, l.say("Limit reached"), l.limitText(err)
	}
	return told.Status, l.say("Something went wrong"), l.say("Please try again in a moment. Nothing has been lost.")
}

// show returns a page in the standard layout.
func (v *visit) show(status int, title, path string, body templ.Component) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v.portal.send(w, r, status, layout(v, title, path, body))
	})
}

// redirect sends the guest to a page that shows the confirmation named by did.
func redirect(path, did string) http.Handler { return seeOther(path + "?did=" + did) }

func seeOther(to string) http.Handler { return http.RedirectHandler(to, http.StatusSeeOther) }

// send renders and sends a response that must not be cached.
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
