package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
)

const (
	oidcPath     = signInPath + "/oidc"
	callbackPath = oidcPath + "/callback"
	oidcCookie   = "wedsync_oidc" // the state, nonce, PKCE verifier and destination, so that any node can finish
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
func (a *Admin) relyingParty(r *http.Request) (context.Context, *oauth2.Config, error) {
	c, ctx := &a.cfg.OIDC, oidc.ClientContext(r.Context(), &http.Client{Timeout: 10 * time.Second})
	if a.provider.Load() == nil {
		p, err := oidc.NewProvider(ctx, c.Issuer)
		if err != nil {
			return nil, nil, err
		}
		a.provider.Store(p)
	}
	return ctx, &oauth2.Config{
		ClientID: c.ClientID, ClientSecret: c.ClientSecret.Reveal(), Endpoint: a.provider.Load().Endpoint(), RedirectURL: originOf(r) + callbackPath, Scopes: []string{"openid", "email"},
	}, nil
}

func (a *Admin) startOIDC(w http.ResponseWriter, r *http.Request) {
	_, client, err := a.relyingParty(r)
	if err != nil {
		a.refuseOIDC(w, r, http.StatusBadGateway, err)
		return
	}
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	remember(w, r, oidcCookie, http.SameSiteLaxMode, url.Values{"state": {state}, "nonce": {nonce}, "verifier": {verifier}, "to": {destination(r)}})
	http.Redirect(w, r, client.AuthCodeURL(state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)), http.StatusSeeOther) //nolint:gosec // the target is the configured provider
}

// finishOIDC never trusts the provider's address. The first time, a code proves it and ties the subject to it.
func (a *Admin) finishOIDC(w http.ResponseWriter, r *http.Request) {
	attempt, err := a.authenticate(r)
	if err != nil {
		a.refuseOIDC(w, r, http.StatusUnauthorized, err)
	} else if all, err := a.cfg.People.Identify(r.Context(), attempt.Subject); !errors.Is(err, access.ErrUnknown) {
		a.admit(w, r, all, err)
	} else if attempt.Email == "" || a.cfg.API.MailAccount() == "" {
		a.refuseOIDC(w, r, http.StatusUnauthorized, errors.New("a first sign-in needs a mail account, and an address from the provider"))
	} else {
		a.sendCode(w, r, attempt)
	}
}

// authenticate redeems the provider's response, and restores the request's destination.
func (a *Admin) authenticate(r *http.Request) (none access.Attempt, err error) {
	flow, _ := url.ParseQuery(cookie(r, oidcCookie))
	if state := r.FormValue("state"); state == "" || state != flow.Get("state") {
		return none, errors.New("it has expired, or was started in another browser")
	} else if r.Form.Set("to", flow.Get("to")); r.Form.Has("error") {
		return none, fmt.Errorf("the provider responded with %.80q", r.FormValue("error"))
	}
	ctx, client, err := a.relyingParty(r)
	if err != nil {
		return none, err
	}
	token, err := client.Exchange(ctx, r.FormValue("code"), oauth2.VerifierOption(flow.Get("verifier")))
	if err != nil {
		return none, err
	}
	raw, _ := token.Extra("id_token").(string)
	id, err := a.provider.Load().Verifier(&oidc.Config{ClientID: client.ClientID}).Verify(ctx, raw)
	if err != nil {
		return none, err
	}
	var claims struct{ Email, HD string }
	switch err = id.Claims(&claims); {
	case id.Nonce != flow.Get("nonce") || id.Subject == "":
		err = errors.New("the ID token has the wrong nonce, or no subject")
	case claims.HD != cmp.Or(a.cfg.OIDC.Domain, claims.HD):
		err = fmt.Errorf("the account belongs to the domain %.80q, not to api.oidc.domain", claims.HD)
	case claims.Email == "":
		if info, failed := a.provider.Load().UserInfo(ctx, oauth2.StaticTokenSource(token)); failed == nil { // a known subject needs no address
			claims.Email = info.Email
		}
	}
	return access.Attempt{Email: claims.Email, Subject: id.Issuer + " " + id.Subject}, err
}

func (a *Admin) refuseOIDC(w http.ResponseWriter, r *http.Request, status int, err error) {
	a.cfg.Logger.Warn().Err(err).Msg("a sign-in with OpenID Connect failed")
	a.showSignIn(w, r, status, "Single sign-on did not work. Try again, or ask an admin to look at the node's log.")
}
