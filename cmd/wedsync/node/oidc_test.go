package node_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

type browser = func(path string, pairs ...string) (status int, page string)

// openWithProvider starts a node beside an OpenID provider, whose sign-in page shows its own query. An authorization code is
// the claims to issue, as JSON. The claim "info" is the UserInfo.
func openWithProvider(t *testing.T) agency {
	t.Helper()
	public, private, _ := ed25519.GenerateKey(nil) // never fails
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		issuer := "http://" + r.Host
		var response string
		switch r.URL.Path {
		case "/authorize":
			response = r.URL.RawQuery
		case "/keys":
			response = fmt.Sprintf(`{"keys":[{"kty":"OKP","crv":"Ed25519","x":%q}]}`, base64.RawURLEncoding.EncodeToString(public))
		case "/token":
			claims := jwt.MapClaims{"iss": issuer, "aud": "wedsync", "exp": time.Now().Add(time.Hour).Unix(), "info": "none"}
			_ = json.Unmarshal([]byte(r.FormValue("code")), &claims)
			if claims["redirect"] == r.FormValue("redirect_uri") {
				token, _ := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private)
				response = fmt.Sprintf(`{"access_token":%q,"id_token":%q}`, claims["info"], token)
			}
		case "/info":
			response = strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		default:
			response = fmt.Sprintf(`{"issuer":%q,"authorization_endpoint":"%[1]s/authorize","token_endpoint":"%[1]s/token",`+
				`"userinfo_endpoint":"%[1]s/info","jwks_uri":"%[1]s/keys","id_token_signing_alg_values_supported":["EdDSA"]}`, issuer)
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, response)
	}))
	t.Cleanup(provider.Close)
	return openStudio(t, func(c *node.Config) {
		c.Portal.URL = "https://plan.lindenhof.test"
		c.API.OIDC.Issuer, c.API.OIDC.ClientID, c.API.OIDC.ClientSecret = provider.URL, "wedsync", event.SecretOf("a-client-secret")
	})
}

// openTab goes to the provider. The result returns from it as an account with the given claims.
func openTab(visit browser) func(jwt.MapClaims) (page string) {
	_, query := visit("/admin/sign-in/oidc")
	asked, _ := url.ParseQuery(query)
	return func(account jwt.MapClaims) string {
		claims := jwt.MapClaims{"nonce": asked.Get("nonce"), "redirect": asked.Get("redirect_uri")}
		maps.Copy(claims, account)
		code, _ := json.Marshal(claims)
		_, page := visit("/admin/sign-in/oidc/callback?" + url.Values{"state": asked["state"], "code": {string(code)}}.Encode())
		return page
	}
}

// nthCode waits for the nth mail to an address, and returns its sign-in code. Settle does not wait for such a mail.
func (a agency) nthCode(address string, n int) string {
	a.t.Helper()
	testkit.EventuallyEqual(a.t, "the mails to "+address, n, func() int { return len(a.mailsTo(address)) })
	return regexp.MustCompile(`Code: (\d{8})`).FindStringSubmatch(a.mailsTo(address)[n-1])[1]
}

func isSignedIn(visit browser) bool {
	_, page := visit("/admin/weddings")
	return strings.Contains(page, "/admin/sign-out")
}

func TestSingleSignOnAsksForTheInvitedAddress(t *testing.T) {
	t.Parallel()
	a := openWithProvider(t)
	for name, account := range map[string]jwt.MapClaims{
		"noor": {"sub": "1", "upn": "noor@tenant.test"},
		"sam":  {"sub": "2", "email": "s.roth@tenant.test", "aud": []string{"wedsync", "project"}, "azp": "wedsync"},
	} {
		address, visit := name+"@lindenhof.test", a.visitor()
		a.call("POST /api/people", `{"email":%q,"name":"N","role":"viewer","quiet":true}`, address)
		if status, _ := visit("/admin/sign-in/oidc/address", "email", address); status != http.StatusUnauthorized {
			t.Errorf("%s gets %d without having been at the provider", name, status)
		}
		back := openTab(visit)(account)
		if _, code := visit("/admin/sign-in/code"); !strings.Contains(back+code, "/admin/sign-in/oidc/address") || isSignedIn(visit) {
			t.Errorf("%s is not asked for the address: %s %s", name, back, code)
		}
		for i, form := range []string{"email", "oidc/address"} { // somebody else may use the ordinary form in that browser
			visit("/admin/sign-in/"+form, "email", address)
			visit("/admin/sign-in/code", "code", a.nthCode(address, i+1))
			later := a.visitor()
			openTab(later)(jwt.MapClaims{"sub": account["sub"]})
			if got := isSignedIn(later); got != (form == "oidc/address") {
				t.Errorf("after a code from the form %s, the account of %s signs in: %v", form, name, got)
			}
		}
	}
}

func TestSingleSignOnChecksTheProvidersResponse(t *testing.T) {
	t.Parallel()
	a := openWithProvider(t)
	a.call("POST /api/people", `{"email":%q,"name":"Katrin","role":"viewer","quiet":true}`, katrinMail)
	visit := a.visitor()
	openTab(visit)(jwt.MapClaims{"sub": "7", "info": `{"sub":"7","email":"` + katrinMail + `"}`})
	visit("/admin/sign-in/code", "code", a.nthCode(katrinMail, 1))

	visit = a.visitor()
	for range 20 {
		openTab(visit)
	}
	first := openTab(visit)
	for _, account := range []jwt.MapClaims{{"sub": "7", "azp": "shop"}, {"sub": "7", "info": `{"sub":"8"}`}} {
		if page := openTab(visit)(account); !strings.Contains(page, "did not work") || isSignedIn(visit) {
			t.Errorf("%v gets %s", account, page)
		}
	}
	if page := first(jwt.MapClaims{"sub": "7"}); !isSignedIn(visit) {
		t.Errorf("the first of three tabs gets %s", page)
	}
}

func TestSingleSignOnReturnsToTheBrowsersHost(t *testing.T) {
	t.Parallel()
	a := openWithProvider(t)
	for referrer, want := range map[string]string{
		"": "https://plan.lindenhof.test",
		"https://plan.lindenhof.test/admin/sign-in": "https://plan.lindenhof.test", // a proxy has replaced the host
		"https://elsewhere.test/":                   "https://plan.lindenhof.test",
		a.URL() + "/admin/sign-in":                  a.URL(),
	} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, a.URL()+"/admin/sign-in/oidc", http.NoBody)
		a.must(err)
		req.Header.Set("Referer", referrer)
		res, err := http.DefaultClient.Do(req)
		a.must(err)
		a.must(res.Body.Close())
		if got := res.Request.URL.Query().Get("redirect_uri"); got != want+"/admin/sign-in/oidc/callback" {
			t.Errorf("from %q, the redirect URI is %s", referrer, got)
		}
	}
}

func TestANewInvitationNeedsANewCode(t *testing.T) {
	t.Parallel()
	a := openWithProvider(t)
	invite := func(agencyID, role string) string {
		a.call("PATCH /api/agencies/"+agencyID, `{"name":"Lindenhof"}`)
		return a.call("POST /api/people", `{"email":%q,"name":"Katrin","role":%q,"owner":{"agencyId":%q},"quiet":true}`, katrinMail, role, agencyID).ID
	}
	removed := invite("north", "admin")
	invite("south", "viewer")
	account, visit := jwt.MapClaims{"sub": "7", "email": katrinMail}, a.visitor()
	openTab(visit)(account)
	if _, page := visit("/admin/sign-in/code", "code", a.nthCode(katrinMail, 1)); !strings.Contains(page, ">north<") || !strings.Contains(page, ">south<") {
		t.Errorf("two agencies with one name look the same: %s", page)
	}
	visit("/admin/sign-in/oidc/address", "email", katrinMail)
	unused := a.nthCode(katrinMail, 2)

	a.call("DELETE /api/people/"+removed, "")
	if invite("north", "admin") == removed {
		t.Error("the new person has the removed one's ID")
	}
	visit("/admin/sign-in/code", "code", unused)
	if page := openTab(visit)(account); strings.Contains(page, "as admin") || !strings.Contains(page, "as viewer") || !strings.Contains(page, "Confirm a new invitation") {
		t.Errorf("the former account is offered %s", page)
	}
	visit("/admin/sign-in/oidc/address", "email", katrinMail)
	visit("/admin/sign-in/code", "code", a.nthCode(katrinMail, 3))
	if page := openTab(a.visitor())(account); !strings.Contains(page, "as admin") || strings.Contains(page, "Confirm a new invitation") {
		t.Errorf("after a new code, she is offered %s", page)
	}
}
