package site

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/window"
)

const (
	emailPath     = signInPath + "/email"
	codePath      = signInPath + "/code"
	attemptCookie = "wedsync_sign_in" // the browser's secret, and the address that it has requested a code for
)

// Hourly limits on the codes that one node stores. Unknown addresses count too, because they are treated the same.
const (
	codesPerSource = 60   // sign-in codes that a node issues to one client address, per hour; if exceeded: status 429
	codesPerNode   = 5000 // sign-in codes that a node issues, per hour; if exceeded: status 429
)

func (srv *Server) routeSignIn(handle func(string, http.HandlerFunc)) {
	handle("POST "+emailPath, func(w http.ResponseWriter, r *http.Request) {
		srv.sendCode(w, r, access.Attempt{Email: r.PostFormValue("email")})
	})
	handle("GET "+codePath, func(w http.ResponseWriter, r *http.Request) { srv.showCode(w, r, http.StatusOK, "") })
	handle("POST "+codePath, srv.checkCode)
	if srv.Config.OIDC.Issuer != "" {
		handle("GET "+oidcPath, srv.startOIDC)
		handle("GET "+callbackPath, srv.finishOIDC)
		handle("GET "+invitedPath, func(w http.ResponseWriter, r *http.Request) {
			srv.send(w, r, http.StatusOK, document(srv, r, "Confirm your address", false, invitedForm(attemptOf(r).Email, r.FormValue("to"))))
		})
		handle("POST "+invitedPath, func(w http.ResponseWriter, r *http.Request) {
			srv.sendCode(w, r, access.Attempt{Email: r.PostFormValue("email"), UseSavedSubject: true})
		})
	}
}

// remember stores the state of a sign-in in a cookie.
func remember(w http.ResponseWriter, r *http.Request, name string, site http.SameSite, state url.Values) {
	setCookie(w, r, &http.Cookie{Name: name, Value: state.Encode(), MaxAge: int(access.CodeAge / time.Second), HttpOnly: true, SameSite: site}) //nolint:gosec // setCookie sets the rest
}

func attemptOf(r *http.Request) access.Attempt {
	values, _ := url.ParseQuery(cookie(r, attemptCookie))
	return access.Attempt{Browser: values.Get("browser"), Email: values.Get("email"), UseSavedSubject: values.Has("oidc")}
}

func rememberAttempt(w http.ResponseWriter, r *http.Request, attempt access.Attempt) {
	values := url.Values{"browser": {attempt.Browser}, "email": {attempt.Email}}
	if attempt.UseSavedSubject {
		values.Set("oidc", "1")
	}
	remember(w, r, attemptCookie, http.SameSiteStrictMode, values)
}

// beginAttempt counts an attempt toward the hourly limits, and gives it the browser's secret.
func (srv *Server) beginAttempt(r *http.Request, attempt *access.Attempt) error {
	allowed, _ := srv.codes.Allow(window.Network(srv.Config.API.SourceOf(r)), codesPerSource, srv.Config.Clock.Now())
	if allowed {
		allowed, _ = srv.codes.Allow(netip.IPv4Unspecified(), codesPerNode, srv.Config.Clock.Now())
	}
	if !allowed {
		return access.ErrTooManyCodes
	}
	attempt.Browser = cmp.Or(attemptOf(r).Browser, rand.Text()) // an earlier code that arrives late stays valid
	return nil
}

func (srv *Server) sendCode(w http.ResponseWriter, r *http.Request, attempt access.Attempt) {
	if err := srv.beginAttempt(r, &attempt); err != nil {
		srv.refuseSignIn(w, r, err)
		return
	}
	srv.mailCode(w, r, attempt)
}

// mailCode mails a code in the background, so that neither the response nor its timing shows whether the address is known.
func (srv *Server) mailCode(w http.ResponseWriter, r *http.Request, attempt access.Attempt) {
	if srv.Config.API.Keys.MailStopped() {
		srv.showSignIn(w, r, http.StatusServiceUnavailable, "No code can be sent while the mail account is paused or disabled. Ask an admin to resume it, or sign in another way.")
		return
	}
	code, to, err := srv.Config.People.NewCode(r.Context(), attempt)
	if err != nil {
		srv.refuseSignIn(w, r, err)
		return
	}
	if to != "" {
		srv.live.background(func(ctx context.Context) {
			if err := srv.Config.API.Keys.MailCode(ctx, to, code); err != nil {
				srv.Config.Logger.Error().Err(err).Msg("could not mail a sign-in code")
			}
		})
	}
	rememberAttempt(w, r, attempt)
	srv.proceed(w, r, URL(codePath, map[string]string{"to": r.FormValue("to")}))
}

func (srv *Server) showCode(w http.ResponseWriter, r *http.Request, status int, wrong string) {
	if attempt := attemptOf(r); attempt.Email != "" {
		srv.send(w, r, status, document(srv, r, "Enter your code", false, codeForm(attempt, r.FormValue("to"), wrong)))
		return
	}
	srv.showSignIn(w, r, http.StatusUnauthorized, "Request a new code. A code works for 15 minutes, and only in the browser that requested it.")
}

func (srv *Server) checkCode(w http.ResponseWriter, r *http.Request) {
	all, err := srv.Config.People.CheckCode(r.Context(), attemptOf(r), r.PostFormValue("code"))
	if errors.Is(err, access.ErrUnknown) {
		_ = srv.Config.API.RefuseKey(r, "", err) // writes the audit record
		srv.showCode(w, r, http.StatusUnauthorized, "This code is wrong or has expired. After five tries, request a new one.")
		return
	}
	srv.admit(w, r, all, err)
}

// admit signs in an authenticated visitor. A visitor with invitations from several owners chooses one.
func (srv *Server) admit(w http.ResponseWriter, r *http.Request, all []access.Entrance, err error) {
	switch {
	case err != nil:
		srv.refuseSignIn(w, r, err)
	case len(all) == 1:
		srv.enterAs(w, r, all[0].Token.Reveal())
	default:
		srv.send(w, r, http.StatusOK, document(srv, r, "Sign in", false, entrances(srv, all, r.FormValue("to"), false)))
	}
}

func (srv *Server) enterAs(w http.ResponseWriter, r *http.Request, link string) {
	token, err := srv.Config.Sessions.Enter(r.Context(), link)
	who, ended := srv.Config.Sessions.Find(token.Reveal())
	if err = cmp.Or(err, ended); err != nil {
		srv.refuseSignIn(w, r, err)
		return
	}
	srv.beginSession(w, r, token, who)
	srv.proceed(w, r, destination(r))
}

// proceed leads to another page. A GET may come from another site, and the browser would then withhold the strict
// cookies from a redirect.
func (srv *Server) proceed(w http.ResponseWriter, r *http.Request, to string) {
	if r.Method == http.MethodGet {
		srv.send(w, r, http.StatusOK, again(to))
		return
	}
	http.Redirect(w, r, to, http.StatusSeeOther) //nolint:gosec // callers pass only paths under /admin/
}

func (srv *Server) refuseSignIn(w http.ResponseWriter, r *http.Request, err error) {
	var invalid *event.FieldError
	switch {
	case errors.As(err, &invalid):
		srv.showSignIn(w, r, http.StatusUnprocessableEntity, "Enter an email address such as amelie@example.com.")
	case errors.Is(err, access.ErrTooManyCodes):
		srv.showSignIn(w, r, http.StatusTooManyRequests, "Too many codes were requested. Try again in an hour.")
	case errors.Is(err, access.ErrUnknown), errors.Is(err, access.ErrExpired):
		_ = srv.Config.API.RefuseKey(r, "", err) // writes the audit record
		srv.showSignIn(w, r, http.StatusUnauthorized, "This link has been used, or has expired. Go back to where you found it, or sign in here.")
	default:
		srv.Config.Logger.Error().Err(err).Msg("could not store an admin session")
		srv.showSignIn(w, r, http.StatusServiceUnavailable, "Sign-in is unavailable because the event log is not accepting writes. Try again in a few seconds.")
	}
}
