package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
)

const (
	oidcPath     = signInPath + "/oidc"
	callbackPath = oidcPath + "/callback"
	invitedPath  = oidcPath + "/address"
)

// OIDCConfig lets people sign in with OpenID Connect, if Issuer is set.
type OIDCConfig struct {
	Issuer       string       `koanf:"issuer"`
	ClientID     string       `koanf:"clientId"`
	ClientSecret event.Secret `koanf:"clientSecret"`
	Domain       string       `koanf:"domain"` // the hd claim that Google's tokens must have; optional
}

// relyingParty returns the client of the provider, and the context for their calls. It discovers the provider on first
// use, so that a node starts without it.
func (srv *Server) relyingParty(r *http.Request, flow url.Values) (context.Context, *oauth2.Config, error) {
	c, ctx := &srv.Config.OIDC, oidc.ClientContext(r.Context(), &http.Client{Timeout: 10 * time.Second})
	if srv.provider.Load() == nil {
		p, err := oidc.NewProvider(ctx, c.Issuer)
		if err != nil {
			return nil, nil, err
		}
		srv.provider.Store(p)
	}
	return ctx, &oauth2.Config{
		ClientID: c.ClientID, ClientSecret: c.ClientSecret.Reveal(), Endpoint: srv.provider.Load().Endpoint(), Scopes: []string{"openid", "email"},
		RedirectURL: flow.Get("redirect"),
	}, nil
}

func (srv *Server) startOIDC(w http.ResponseWriter, r *http.Request) {
	flow := srv.newFlow(r)
	_, client, err := srv.relyingParty(r, flow)
	if err != nil {
		srv.refuseOIDC(w, r, http.StatusBadGateway, err)
		return
	}
	rememberFlow(w, r, flow)
	provider := client.AuthCodeURL(flow.Get("state"), oidc.Nonce(flow.Get("nonce")), oauth2.S256ChallengeOption(flow.Get("verifier")))
	http.Redirect(w, r, provider, http.StatusSeeOther) //nolint:gosec // the target is the configured provider
}

// finishOIDC never trusts the provider's address. For each invitation, a code proves the address and ties the subject to it.
func (srv *Server) finishOIDC(w http.ResponseWriter, r *http.Request) {
	attempt, err := srv.authenticate(r)
	if err != nil {
		srv.refuseOIDC(w, r, http.StatusUnauthorized, err)
		return
	}
	all, err := srv.Config.People.Identify(r.Context(), attempt.Subject)
	if errors.Is(err, access.ErrUnknown) {
		srv.firstSignIn(w, r, attempt)
		return
	}
	attempt.Email = srv.Config.People.Unconfirmed(all)
	if attempt.Email != "" && srv.holdSubject(r, &attempt) == nil { // otherwise the person's confirmed invitations still work
		rememberAttempt(w, r, attempt)
		srv.send(w, r, http.StatusOK, document(srv, r, "Sign in", false, entrances(srv, all, r.FormValue("to"), true)))
		return
	}
	srv.admit(w, r, all, err)
}

// firstSignIn mails a code to the provider's address. If there is none, it asks for the invited one.
func (srv *Server) firstSignIn(w http.ResponseWriter, r *http.Request, attempt access.Attempt) {
	if srv.Config.API.Keys.MailAccount() == "" {
		srv.refuseOIDC(w, r, http.StatusUnauthorized, errors.New("a first sign-in needs a mail account"))
		return
	}
	if err := srv.holdSubject(r, &attempt); err != nil {
		srv.refuseSignIn(w, r, err)
		return
	}
	if strings.Contains(attempt.Email, "@") {
		srv.mailCode(w, r, attempt)
		return
	}
	rememberAttempt(w, r, attempt)
	srv.proceed(w, r, URL(invitedPath, map[string]string{"to": r.FormValue("to")}))
}

// holdSubject lets the browser request a code that ties the subject to an address of its choice.
func (srv *Server) holdSubject(r *http.Request, attempt *access.Attempt) error {
	if err := srv.beginAttempt(r, attempt); err != nil {
		return err
	}
	attempt.UseSavedSubject = true
	return srv.Config.People.SaveSubject(r.Context(), *attempt)
}

// authenticate redeems the provider's response, and restores the request's destination.
func (srv *Server) authenticate(r *http.Request) (none access.Attempt, err error) {
	flow := returningFlow(r)
	if flow == nil {
		return none, errors.New("it has expired, or was started in another browser")
	}
	r.Form.Set("to", flow.Get("to"))
	if r.Form.Has("error") {
		return none, fmt.Errorf("the provider responded with %.80q", r.FormValue("error"))
	}
	ctx, client, err := srv.relyingParty(r, flow)
	if err != nil {
		return none, err
	}
	token, err := client.Exchange(ctx, r.FormValue("code"), oauth2.VerifierOption(flow.Get("verifier")))
	if err != nil {
		return none, err
	}
	raw, _ := token.Extra("id_token").(string)
	id, err := srv.provider.Load().Verifier(&oidc.Config{ClientID: client.ClientID}).Verify(ctx, raw)
	if err != nil {
		return none, err
	}
	var claims struct{ Email, HD, AZP string }
	switch err = id.Claims(&claims); {
	case err != nil:
	case id.Nonce != flow.Get("nonce") || id.Subject == "":
		err = errors.New("the ID token has the wrong nonce, or no subject")
	case claims.AZP != "" && claims.AZP != client.ClientID: // OpenID Connect Core, section 3.1.3.7
		err = fmt.Errorf("the ID token was issued to the client %.80q, not to api.oidc.clientId", claims.AZP)
	case claims.HD != cmp.Or(srv.Config.OIDC.Domain, claims.HD):
		err = fmt.Errorf("the account belongs to the domain %.80q, not to api.oidc.domain", claims.HD)
	case claims.Email == "":
		claims.Email, err = srv.emailOf(ctx, token, id.Subject)
	}
	return access.Attempt{Email: claims.Email, Subject: id.Issuer + " " + id.Subject}, err
}

// emailOf returns the address that the provider's UserInfo has for a subject, or "" if it is not available.
func (srv *Server) emailOf(ctx context.Context, token *oauth2.Token, subject string) (string, error) {
	info, _ := srv.provider.Load().UserInfo(ctx, oauth2.StaticTokenSource(token)) // the visitor can enter an address
	switch {
	case info == nil:
		return "", nil
	case info.Subject != subject: // OpenID Connect Core, section 5.3.2
		return "", errors.New("the provider's UserInfo has another subject than the ID token")
	}
	return info.Email, nil
}

func (srv *Server) refuseOIDC(w http.ResponseWriter, r *http.Request, status int, err error) {
	srv.Config.Logger.Warn().Err(err).Msg("a sign-in with OpenID Connect failed")
	srv.showSignIn(w, r, status, "Single sign-on did not work. Try again, or ask an admin to look at the node's log.")
}
