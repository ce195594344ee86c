package journal_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// configuredNATS starts a server with the settings of a configuration file.
func configuredNATS(t *testing.T, settings string) *natsServer {
	t.Helper()
	n := startNATS(t)
	n.stop()
	if err := n.Options.ProcessConfigString(settings); err != nil {
		t.Fatal(err)
	}
	n.start()
	return n
}

// sharedWithOneCopy returns the configuration of one of several nodes that use a single server.
func sharedWithOneCopy(t *testing.T, n *natsServer, login journal.External) journal.Config {
	t.Helper()
	login.Shared = true
	return journal.Config{URL: n.url(), External: login, Replicas: 1, Logger: logger(t)}
}

// expectRefusal checks that Open fails with an error that has all the texts, and no password.
func expectRefusal(t *testing.T, cfg journal.Config, texts ...string) error {
	t.Helper()
	j, err := journal.Open(t.Context(), cfg)
	if err == nil {
		closeJournal(t, j)
		t.Fatalf("the log opened, want an error with %q", texts)
	}
	for _, text := range texts {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("the error lacks %q: %v", text, err)
		}
	}
	if strings.Contains(err.Error(), "hunter") {
		t.Errorf("the error has a secret: %v", err)
	}
	return err
}

func TestExternalNamesEveryMissingRequirement(t *testing.T) {
	t.Parallel()
	n := configuredNATS(t, `
		server_name: only
		accounts {
			SMALL {
				jetstream {max_file: 1GB, max_streams: 4}
				users: [{user: small, password: hunter2, permissions {publish {deny: ["$JS.API.STREAM.PURGE.*", "dead.>"]}, subscribe {deny: "cast.>"}}}]
			}
			PLAIN { users: [{user: plain, password: hunter2}] }
		}`)
	cfg := sharedWithOneCopy(t, n, journal.External{User: "small", Password: event.SecretOf("hunter2")})
	cfg.Replicas = 0
	err := expectRefusal(t, cfg, "may not publish to $JS.API.STREAM.PURGE.*, dead.*;", "may not subscribe to cast.>;",
		"set max_payload: 4MB", "raise max_streams to 15", "raise max_file to", `3 replicas need 3 servers with JetStream, but only ["only"]`)
	t.Log(err)
	cfg.External.User = "plain"
	_ = expectRefusal(t, cfg, "JetStream is not enabled for the account", "set max_payload: 4MB")
}

func TestExternalWithTooFewServers(t *testing.T) {
	t.Parallel()
	cfg := sharedWithOneCopy(t, configuredNATS(t, "max_payload: 4MB"), journal.External{})
	cfg.Replicas, cfg.Patience = 3, time.Millisecond
	_ = expectRefusal(t, cfg, "start or add servers, or lower log.replicas")
}

// The remedy for a small account works, the check stores nothing, and a full account can be opened again.
func TestExternalFitsIntoAccount(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := configuredNATS(t, `
		max_payload: 4MB
		accounts { SMALL { jetstream {max_file: 257MB, max_streams: 15, max_consumers: 1}, users: [{user: me, password: hunter2}] } }`)
	cfg := sharedWithOneCopy(t, n, journal.External{User: "me", Password: event.SecretOf("hunter2")})
	if err := expectRefusal(t, cfg, "lower log.maxStore"); !errors.Is(err, journal.ErrFull) {
		t.Errorf("%v, want ErrFull", err)
	}
	cfg.MaxStore = 256 << 20
	closeJournal(t, openWith(t, cfg))

	var said bytes.Buffer
	cfg.MaxStore, cfg.Logger = 0, zerolog.New(zerolog.SyncWriter(&said))
	j := openWith(t, cfg)
	for _, s := range status(t, j).Streams {
		if s.LastSeq > 0 && s.Name != "KV_wedsync" {
			t.Errorf("stream %s has been written to", s.Name)
		}
	}
	closeJournal(t, j)
	if n := strings.Count(said.String(), "sync_interval: always"); n != 1 {
		t.Errorf("syncing is mentioned %d times, want once: %s", n, &said)
	}
}

// A single node needs none of the subjects that nodes use to talk to each other.
func TestExternalSingleNodeNeedsLess(t *testing.T) {
	t.Parallel()
	n := configuredNATS(t, `authorization { users: [{user: me, password: hunter2, permissions {publish {deny: ["post.>", "$SYS.>"]}}}] }`)
	cfg := journal.Config{URL: strings.Replace(n.url(), "://", "://me:hunter2@", 1), Logger: logger(t)}
	mustAppend(t, openWith(t, cfg), newEvent("a:b"))
	cfg.External.Shared, cfg.Replicas = true, 1
	_ = expectRefusal(t, cfg, "may not publish to post.>;")
}

func TestExternalWithToken(t *testing.T) {
	t.Parallel()
	n := configuredNATS(t, "max_payload: 4MB\nauthorization {token: hunter2, timeout: 60}")
	_ = expectRefusal(t, sharedWithOneCopy(t, n, journal.External{Token: event.SecretOf("hunter3")}), "or log.token")
	mustAppend(t, openWith(t, sharedWithOneCopy(t, n, journal.External{Token: event.SecretOf("hunter2")})), newEvent("a:b"))
	_ = expectRefusal(t, journal.Config{URL: "nats://me:hunter2@%zz"}, "invalid URL")
}

func TestExternalWithCredentialsFile(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	valid := func(text string, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	operator, _ := nkeys.CreateOperator() // fails only without a source of randomness
	resolver := &server.MemAccResolver{}
	addAccount := func(limits jwt.JetStreamTieredLimits) nkeys.KeyPair {
		key, _ := nkeys.CreateAccount()
		claims := jwt.NewAccountClaims(valid(key.PublicKey()))
		claims.Limits.JetStreamTieredLimits = limits
		must(t, resolver.Store(claims.Subject, valid(claims.Encode(operator))))
		return key
	}
	account := addAccount(jwt.JetStreamTieredLimits{"R1": {DiskStorage: 1 << 40, Streams: -1, Consumer: -1}})
	n := configuredNATS(t, "max_payload: 4MB")
	n.stop()
	n.Options.TrustedKeys, n.Options.AccountResolver = []string{valid(operator.PublicKey())}, resolver
	n.Options.SystemAccount, n.Options.AuthTimeout = valid(addAccount(nil).PublicKey()), 60
	n.start()

	cfg := sharedWithOneCopy(t, n, journal.External{Credentials: filepath.Join(t.TempDir(), "wedsync.creds")})
	_ = expectRefusal(t, cfg, "wedsync.creds", "check the path")
	user, _ := nkeys.CreateUser()
	seed, _ := user.Seed()
	text, err := jwt.FormatUserConfig(valid(jwt.NewUserClaims(valid(user.PublicKey())).Encode(account)), seed)
	must(t, errors.Join(err, os.WriteFile(cfg.External.Credentials, text, 0o600)))
	mustAppend(t, openWith(t, cfg), newEvent("a:b"))
	cfg.Replicas = 3
	_ = expectRefusal(t, cfg, "no storage in tier R3")
}
