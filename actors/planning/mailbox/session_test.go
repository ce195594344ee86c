package mailbox_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/loadtest/imaptest"
	"github.com/wedsync/wedsync/loadtest/proxytest"
)

type values = map[string]any

func TestSignIn(t *testing.T) {
	t.Parallel()
	server := imaptest.Start(t, "maren@planner.test", "the-password")
	// The access token is the refresh token, which the server takes if it is the password.
	tokens := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.FormValue("scope"), "IMAP.AccessAsUser.All") || r.FormValue("refresh_token") == "revoked" {
			http.Error(w, `{"error":"invalid_grant"}`, http.StatusBadRequest)
			return
		}
		fmt.Fprintf(w, `{"access_token":%q}`, r.FormValue("refresh_token"))
	}))
	t.Cleanup(tokens.Close)
	loopback := delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})
	sender := delivery.NewSender(delivery.SenderConfig{Guard: loopback})
	t.Cleanup(sender.Close)
	proxy := proxytest.New(t)
	proxy.Start()
	proxied := delivery.NewSender(delivery.SenderConfig{Guard: loopback, Proxy: proxy.URL})

	password := map[string]string{"imap_password": server.Password}
	startTLS := values{"imap_port": server.Port, "imap_tls": "starttls"}
	microsoft := values{"sign_in": "microsoft365", "client_id": "app", "token_url": tokens.URL}
	for name, c := range map[string]struct {
		settings values
		secrets  map[string]string
		change   func(*mailbox.Service)
		want     string
		refused  bool
	}{
		"implicit TLS":           {secrets: password},
		"STARTTLS":               {settings: startTLS, secrets: password},
		"through a proxy":        {secrets: password, change: func(s *mailbox.Service) { s.Dial = proxied.Dial }},
		"the sending password":   {settings: values{"username": server.User}, secrets: map[string]string{"password": server.Password}},
		"another sending login":  {settings: values{"username": "apikey", "imap_username": server.User}, secrets: map[string]string{"password": "x", "imap_password": server.Password}},
		"an access token":        {settings: microsoft, secrets: map[string]string{"refresh_token": server.Password}},
		"a wrong password":       {secrets: map[string]string{"imap_password": "wrong"}, want: "Authentication failed", refused: true},
		"a wrong access token":   {settings: microsoft, secrets: map[string]string{"refresh_token": "wrong"}, want: "refused", refused: true},
		"a revoked grant":        {settings: microsoft, secrets: map[string]string{"refresh_token": "revoked"}, want: "invalid_grant", refused: true},
		"TLS on the plain port":  {settings: values{"imap_port": server.Port}, secrets: password, want: "tls: "},
		"an unknown certificate": {secrets: password, change: func(s *mailbox.Service) { s.RootCAs = nil }, want: "certificate"},
		"the same with STARTTLS": {settings: startTLS, secrets: password, change: func(s *mailbox.Service) { s.RootCAs = nil }, want: "certificate"},
		"a private address":      {secrets: password, change: func(s *mailbox.Service) { s.Dial = delivery.NewSender(delivery.SenderConfig{}).Dial }, want: "is not allowed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &mailbox.Service{Dial: sender.Dial, RootCAs: server.Roots, Do: sender.Do}
			if c.change != nil {
				c.change(s)
			}
			settings := values{"host": server.Host, "from": server.User, "to": server.User, "imap_host": server.Host, "imap_port": server.TLSPort}
			maps.Copy(settings, c.settings)
			err := s.SignIn(t.Context(), connect(t, settings, c.secrets))
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) || errors.Is(err, mailbox.ErrRefused) != c.refused {
				t.Errorf("got %v, want %q and refused=%v", err, c.want, c.refused)
			}
		})
	}
}

func connect(t *testing.T, settings values, secrets map[string]string) contract.Connection {
	t.Helper()
	in, all := event.Integration{ID: "mail", Vendor: "email"}, event.Secrets{}
	in.Settings, _ = json.Marshal(settings)
	for name, value := range secrets {
		all[name] = []event.Secret{event.SecretOf(value)}
	}
	vendor, _ := adapter.Lookup(in.Vendor)
	conn, err := vendor.Connect(in, all)
	if err != nil {
		t.Fatal(err)
	}
	return conn
}
