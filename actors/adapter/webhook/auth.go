package webhook

import (
	"encoding/base64"
	"maps"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
)

// credentials authenticate outgoing webhooks, in addition to or instead of a signature.
type credentials struct {
	headers map[string]string // values may contain secretMark
	secret  event.Secret
	address event.Secret // replaces secretMark in the URL
	bearer  event.Secret
	basic   event.Secret // user:password
}

// secretMark is the placeholder for header_secret in a header value, and for url_secret in the URL.
const secretMark = "{secret}"

var headerName = regexp.MustCompile(`^[A-Za-z0-9-]{1,64}$`)

func readCredentials(f *settings.Form) credentials {
	c := credentials{
		secret: settings.First(f.Secret("header_secret", checkHeader)), bearer: settings.First(f.Secret("bearer_token", settings.CheckToken)),
		address: settings.First(f.Secret("url_secret", settings.CheckToken)),
		basic: settings.First(f.Secret("basic_auth", func(s string) string {
			if !strings.Contains(s, ":") {
				return "must be written as user:password"
			}
			return ""
		})),
	}
	var given map[string]string
	f.Decode("headers", "an object of strings", &given)
	c.headers = make(map[string]string, len(given))
	for _, name := range slices.Sorted(maps.Keys(given)) {
		own := textproto.CanonicalMIMEHeaderKey(name)
		switch {
		case !headerName.MatchString(name):
			f.Problem("settings.headers", plain.Clip(name, 64)+" is not a valid header name")
		case slices.Contains([]string{"Host", "Content-Length", "Transfer-Encoding", "Connection"}, own), strings.HasPrefix(own, "Webhook-"):
			f.Problem("settings.headers", own+" is set by wedsync itself")
		case own == "Authorization" && (f.Given("bearer_token") || f.Given("basic_auth")):
			f.Problem("settings.headers", "Authorization is already set from the secret bearer_token or basic_auth")
		case checkHeader(given[name]) != "":
			f.Problem("settings.headers", own+" "+checkHeader(given[name]))
		case strings.Contains(given[name], secretMark) && !f.Given("header_secret"):
			f.Problem("secrets.header_secret", "is required by the header "+own)
		}
		c.headers[own] = given[name]
	}
	if f.Given("bearer_token") && f.Given("basic_auth") {
		f.Problem("secrets.basic_auth", "cannot be combined with bearer_token; remove one of them")
	}
	return c
}

// checkHeader accepts strings that are valid in a header value.
func checkHeader(s string) string {
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' }) {
		return "contains a character that is not allowed in a header"
	}
	return ""
}

func (c *credentials) addTo(call *event.HTTPCall) {
	call.URL = strings.ReplaceAll(call.URL, secretMark, c.address.Reveal())
	h := call.Header
	if s := c.bearer.Reveal(); s != "" {
		h["Authorization"] = []string{"Bearer " + s}
	}
	if s := c.basic.Reveal(); s != "" {
		h["Authorization"] = []string{"Basic " + base64.StdEncoding.EncodeToString([]byte(s))}
	}
	for name, value := range c.headers {
		h[name] = []string{strings.ReplaceAll(value, secretMark, c.secret.Reveal())}
	}
}

// secrets returns the values to redact from responses.
func (c *credentials) secrets() []string {
	return []string{c.address.Reveal(), c.secret.Reveal(), c.bearer.Reveal(), c.basic.Reveal()}
}
