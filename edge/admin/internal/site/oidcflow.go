package site

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"net/url"

	"golang.org/x/oauth2"
)

// A flow is one visit to the provider: its state, nonce, PKCE verifier, redirect URI and destination. Flows are kept in a
// cookie, so that any node can finish them. The newest has the cookie's own fields, and those of other tabs are in "earlier".
const (
	oidcCookie = "wedsync_oidc"
	// flowBytes is below the 4096 bytes that browsers store for a cookie (RFC 6265, section 6.1).
	flowBytes = 3000
)

func (srv *Server) newFlow(r *http.Request) url.Values {
	return url.Values{
		"state": {rand.Text()}, "nonce": {rand.Text()}, "verifier": {oauth2.GenerateVerifier()},
		"redirect": {srv.browserOrigin(r) + callbackPath}, "to": {destination(r)},
	}
}

// browserOrigin returns the origin at which the browser has its cookies. A proxy may have replaced the request's host, so
// the public URL applies unless the referrer confirms that host.
func (srv *Server) browserOrigin(r *http.Request) string {
	if from, err := url.Parse(r.Referer()); err == nil && from.Host == r.Host {
		return from.Scheme + "://" + from.Host
	}
	return cmp.Or(srv.Config.API.Settings.Installation().URL, OriginOf(r))
}

// flowsOf returns the browser's flows, newest first.
func flowsOf(r *http.Request) []url.Values {
	newest, _ := url.ParseQuery(cookie(r, oidcCookie)) // a damaged flow matches no state
	if len(newest) == 0 {
		return nil
	}
	all := []url.Values{newest}
	for _, text := range newest["earlier"] {
		flow, _ := url.ParseQuery(text)
		all = append(all, flow)
	}
	newest.Del("earlier")
	return all
}

// rememberFlow stores a new flow, with as many earlier ones as fit.
func rememberFlow(w http.ResponseWriter, r *http.Request, flow url.Values) {
	for _, earlier := range flowsOf(r) {
		text := earlier.Encode()
		if len(flow.Encode())+len(url.QueryEscape(text)) > flowBytes {
			break
		}
		flow.Add("earlier", text)
	}
	remember(w, r, oidcCookie, http.SameSiteLaxMode, flow)
}

// returningFlow returns the flow that the provider's response belongs to, or nil.
func returningFlow(r *http.Request) url.Values {
	for _, flow := range flowsOf(r) {
		if state := flow.Get("state"); state != "" && state == r.FormValue("state") {
			return flow
		}
	}
	return nil
}
