package site

import (
	"cmp"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/runsheets"
)

const (
	sessionCookie = "wedsync_session"
	themeCookie   = "wedsync_theme"
	signInPath    = "/admin/sign-in"
	enterPath     = "/admin/enter"
)

// policy is the content security policy. It allows only this node's resources, and no inline scripts or styles.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// protect wraps a handler. It sets the security headers, rejects cross-origin requests and limits the body size.
// The limit applies before sign-in too, because FormValue reads the body of any request.
func (srv *Server) protect(h http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy)
		header.Set("Referrer-Policy", "same-origin")
		header.Set("Cross-Origin-Opener-Policy", "same-origin")
		header.Set("Permissions-Policy", "camera=(), geolocation=(), microphone=()")
		limit := int64(MaxForm)
		if r.URL.Path == ImportPath || r.URL.Path == ImportSuppliersPath { // nothing reads its body before the session is checked
			limit += table.MaxBytes
		} else if isDraftPath(r.URL.Path) { // nor this one
			limit = runsheets.MaxDraftBytes
		}
		r.Body = http.MaxBytesReader(w, r.Body, limit)
		srv.same.Handler(h).ServeHTTP(w, r)
	})
}

// refuseOrigin responds to a cross-origin request.
func (srv *Server) refuseOrigin(w http.ResponseWriter, r *http.Request) {
	problem.Write(w, r, problem.New(problem.OriginNotAllowed, "cross-origin requests are not allowed; submit the form from the admin page"))
}

// signedIn wraps a handler that needs a session. Other visitors are asked to sign in.
func (srv *Server) signedIn(h func(http.ResponseWriter, *Visit)) http.Handler {
	return srv.protect(func(w http.ResponseWriter, r *http.Request) {
		token := cookie(r, sessionCookie)
		find := srv.Config.Sessions.Find
		if isBackground(r) {
			find = srv.Config.Sessions.Look
		}
		who, err := find(token)
		if err == nil {
			h(w, &Visit{Request: r, Services: srv.Config.API.Services, Server: srv, Token: token, caller: srv.Config.API.As(who, r)})
			return
		}
		srv.askToSignIn(w, r)
	})
}

// isBackground reports whether an open page makes this request automatically. Such requests do not keep a session
// alive.
func isBackground(r *http.Request) bool {
	return strings.HasSuffix(r.URL.Path, "/live") || strings.HasSuffix(r.URL.Path, "/token")
}

func (srv *Server) askToSignIn(w http.ResponseWriter, r *http.Request) {
	to := signInPath + "?" + url.Values{"to": {r.URL.RequestURI()}}.Encode()
	switch {
	case isHTMX(r):
		if u, err := url.Parse(r.Header.Get("HX-Current-URL")); err == nil {
			to = signInPath + "?" + url.Values{"to": {u.RequestURI()}}.Encode()
		}
		w.Header().Set("HX-Redirect", to)
		w.WriteHeader(http.StatusUnauthorized)
	case r.Method != http.MethodGet || strings.HasSuffix(r.URL.Path, "/live"):
		problem.Write(w, r, problem.New(problem.KeyMissing, "your session has expired; sign in again"))
	case r.Header.Get("Sec-Fetch-Site") == "cross-site" && cookie(r, sessionCookie) == "":
		// Browsers omit the strict cookie when they follow a link from another site. A reload from this origin
		// includes it.
		srv.send(w, r, http.StatusOK, again(r.URL.RequestURI()))
	default:
		http.Redirect(w, r, to, http.StatusSeeOther)
	}
}

func (srv *Server) routeSessions() {
	handle := func(pattern string, h http.HandlerFunc) { srv.router.mux.Handle(pattern, srv.protect(h)) }
	handle("GET "+signInPath, func(w http.ResponseWriter, r *http.Request) {
		if _, err := srv.Config.Sessions.Find(cookie(r, sessionCookie)); err == nil {
			redirectBack(w, r)
			return
		}
		srv.showSignIn(w, r, http.StatusOK, "")
	})
	handle("POST "+signInPath, func(w http.ResponseWriter, r *http.Request) {
		if _, err := srv.Config.Sessions.Find(cookie(r, sessionCookie)); err == nil && r.PostFormValue("key") == "" {
			redirectBack(w, r) // a person has signed in again in another tab
			return
		}
		srv.signIn(w, r, strings.TrimSpace(r.PostFormValue("key")))
	})
	srv.routeSignIn(handle)
	handle("GET "+enterPath, srv.enter)
	handle("POST /admin/sign-out", srv.signOut)
	handle("POST /admin/theme", srv.setTheme)
}

func (srv *Server) showSignIn(w http.ResponseWriter, r *http.Request, status int, wrong string) {
	hint := ""
	if !access.Loopback(r.Host) && !OverTLS(r) {
		hint = "This connection is not encrypted, so your browser will not keep you signed in. Use HTTPS, or open the page on the node's own machine."
	}
	srv.send(w, r, status, document(srv, r, "Sign in", false, signIn(srv, r, wrong, hint)))
}

// signInLink lets one visitor sign in with a key, without revealing it. It is only in this node's memory.
type signInLink struct {
	token, key string
	until      time.Time
}

// SignInLink returns the path of a link that signs in with an API key, once and within an hour. It replaces an earlier link.
func (srv *Server) SignInLink(key string) string {
	link := &signInLink{rand.Text(), key, srv.Config.Clock.Now().Add(time.Hour)}
	srv.link.Store(link)
	return enterPath + "?link=" + link.token
}

func (srv *Server) enter(w http.ResponseWriter, r *http.Request) {
	isGet := r.Method == http.MethodGet // a HEAD must not spend a link
	link := srv.link.Load()
	spend := func() bool {
		matches := subtle.ConstantTimeCompare([]byte(r.FormValue("link")), []byte(link.token)) == 1
		return matches && srv.Config.Clock.Now().Before(link.until) && srv.link.CompareAndSwap(link, nil)
	}
	if isGet && r.FormValue("person") != "" {
		srv.enterAs(w, r, r.FormValue("person"))
	} else if isGet && link != nil && spend() {
		srv.signIn(w, r, link.key)
	} else if _, err := srv.Config.Sessions.Find(cookie(r, sessionCookie)); err == nil {
		redirectBack(w, r)
	} else {
		srv.showSignIn(w, r, http.StatusUnauthorized, "This link has been used, or has expired. Sign in with the key in data/api.key.")
	}
}

func (srv *Server) signIn(w http.ResponseWriter, r *http.Request, key string) {
	token, who, err := srv.Config.Sessions.Begin(r.Context(), key)
	if errors.Is(err, access.ErrExpired) || errors.Is(err, access.ErrUnknown) {
		_ = srv.Config.API.RefuseKey(r, key, err) // writes the audit record; the page shows its own message
	}
	switch {
	case errors.Is(err, access.ErrExpired):
		srv.showSignIn(w, r, http.StatusUnauthorized, "This API key has expired. Create a new one with: wedsync keys create")
		return
	case errors.Is(err, access.ErrUnknown):
		srv.showSignIn(w, r, http.StatusUnauthorized, "This API key is not valid. It may have been revoked or copied incompletely.")
		return
	case err != nil:
		srv.refuseSignIn(w, r, err)
		return
	}
	srv.beginSession(w, r, token, who)
	redirectBack(w, r)
}

func (srv *Server) audit(r *http.Request, who *access.Caller, action string, err error) {
	ctx := op.WithCaller(r.Context(), srv.Config.API.As(who, r))
	srv.Config.API.Audit.Record(ctx, nil, action, "", "", err)
}

// beginSession audits a new session and gives it to the browser.
func (srv *Server) beginSession(w http.ResponseWriter, r *http.Request, token event.Secret, who *access.Caller) {
	srv.audit(r, who, "session.begin", nil)
	setCookie(w, r, &http.Cookie{Name: sessionCookie, Value: token.Reveal(), MaxAge: int(access.SessionAge / time.Second), HttpOnly: true}) //nolint:gosec // setCookie sets the rest
}

func (srv *Server) signOut(w http.ResponseWriter, r *http.Request) {
	token := cookie(r, sessionCookie)
	if who, err := srv.Config.Sessions.Find(token); err == nil {
		err := srv.Config.Sessions.End(r.Context(), token)
		srv.audit(r, who, "session.end", err)
		if err != nil {
			problem.Write(w, r, problem.New(problem.LogUnavailable, "could not sign you out because the event log is not accepting writes; try again").After(time.Second).Because(err))
			return
		}
	}
	setCookie(w, r, &http.Cookie{Name: sessionCookie, MaxAge: -1, HttpOnly: true}) //nolint:gosec // setCookie sets the rest
	http.Redirect(w, r, signInPath, http.StatusSeeOther)
}

// setTheme switches to the next theme: light, dark, then the system's.
func (srv *Server) setTheme(w http.ResponseWriter, r *http.Request) {
	next := map[string]string{"": "light", "light": "dark"}[theme(r)]
	c := &http.Cookie{Name: themeCookie, Value: next, MaxAge: int((365 * 24 * time.Hour) / time.Second)} //nolint:gosec // setCookie sets the rest, and a theme is no secret
	if next == "" {
		c.MaxAge = -1
	}
	setCookie(w, r, c)
	redirectBack(w, r)
}

func theme(r *http.Request) string {
	if t := cookie(r, themeCookie); t == "light" || t == "dark" {
		return t
	}
	return ""
}

// setCookie sets a cookie that, by default, is never sent with cross-site requests. Except on loopback, it also requires TLS.
func setCookie(w http.ResponseWriter, r *http.Request, c *http.Cookie) { //nolint:gosec // only browsers on loopback, which have no TLS, get it without Secure
	c.Path, c.SameSite, c.Secure = "/admin", cmp.Or(c.SameSite, http.SameSiteStrictMode), !access.Loopback(r.Host) || OverTLS(r)
	http.SetCookie(w, c)
}

func cookie(r *http.Request, name string) string {
	if c, err := r.Cookie(name); err == nil {
		return c.Value
	}
	return ""
}

func redirectBack(w http.ResponseWriter, r *http.Request) {
	http.Redirect(w, r, destination(r), http.StatusSeeOther) //nolint:gosec // destination returns only paths under /admin/
}

// destination returns the form's redirect target if it is an admin page, and the start otherwise.
func destination(r *http.Request) string {
	if to := r.FormValue("to"); isAdminURL(to) {
		return to
	}
	return StartPath
}

// OriginOf returns the scheme and host at which the browser has reached the node.
func OriginOf(r *http.Request) string {
	if OverTLS(r) {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// OverTLS reports whether the browser used HTTPS, according to the connection, the Origin header or a proxy.
func OverTLS(r *http.Request) bool {
	return r.TLS != nil || strings.HasPrefix(r.Header.Get("Origin"), "https://") || r.Header.Get("X-Forwarded-Proto") == "https"
}
