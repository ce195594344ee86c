package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	mailAccount = "office"
	startWithin = 2 * time.Minute
)

// A stack is the example product and everything that it needs. Its methods fail through package must.
type stack struct {
	repository string
	binary     string
	flags      []string   // more flags for the node
	onMail     func(mail) // may be nil

	dir           string
	nodeAddr      string
	productAddr   string
	webhookSecret string
	productKey    string

	db      *pgtest.Database
	mail    *vendors.Email
	node    *nodeproc.Node
	api     *nodeproc.Client
	product *nodeproc.Process
}

// start takes the steps of docs/build/database.md, and waits for the first load. The caller must call close, even after a failure.
func (s *stack) start(ctx context.Context) {
	s.dir = must.Get(os.MkdirTemp("", "wedsync-example-"))
	s.nodeAddr = must.Get(nodeproc.FreeAddress())
	s.productAddr = must.Get(nodeproc.FreeAddress())
	s.webhookSecret = "whsec_" + base64.StdEncoding.EncodeToString([]byte(rand.Text()))
	s.db = must.Get(pgtest.Start(ctx, s.repository, nil))
	must.Do(s.db.Exec(ctx, pgtest.ServerPort, s.file("tables.sql")))

	s.startNode(ctx)
	s.connectMail(ctx)
	s.productKey = s.createKey(ctx, map[string]any{"name": "product", "scopes": []string{"weddings:read"}})
	s.startProduct(ctx)
	manifest := strings.NewReplacer("https://app.example.com", s.productURL(), "whsec_...", s.webhookSecret).Replace(s.file("manifest.yaml"))
	s.wedsync(ctx, manifest, "apply", "--yes", "-f", "-")
	must.Do(s.db.Exec(ctx, pgtest.ServerPort, s.wedsync(ctx, "", "outbox", "init")+s.file("migration.sql")))
	s.awaitOutbox(ctx)
}

// file returns one of the example's files.
func (s *stack) file(name string) string {
	return string(must.Get(os.ReadFile(filepath.Join(s.repository, "docs", "example", name))))
}

// wedsync runs a command, and returns its output.
func (s *stack) wedsync(ctx context.Context, input string, args ...string) string {
	var problems bytes.Buffer
	cmd := exec.CommandContext(ctx, s.binary, args...)
	cmd.Env = []string{"WEDSYNC_ADDR=" + s.node.URL(), "WEDSYNC_KEY=" + s.api.Key}
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), &problems
	output, err := cmd.Output()
	if err != nil {
		must.Failf("%s: %w\n%s", cmd, err, &problems)
	}
	return string(output)
}

// startNode starts wedsync, or starts it again with the same data.
func (s *stack) startNode(ctx context.Context) {
	flags := []string{
		"--set", "outbox.dsn=" + s.db.DSN("wedsync", pgtest.ServerPort),
		"--set", "ws.origins=" + s.productURL(),
		"--set", "planner.email=" + plannerAddress,
		"--set", "portal.url=http://" + s.nodeAddr,
		"--set", "portal.accounts=" + mailAccount,
		"--set", "delivery.allowPrivate=127.0.0.0/8",
		"--set", "clickhouse.dsn=off",
	}
	s.node = must.Get(nodeproc.Start(nodeproc.Config{Binary: s.binary, Dir: s.dir, Addr: s.nodeAddr, Flags: append(flags, s.flags...), Isolated: true}))
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	must.Do(s.node.Ready(ctx))
	if s.api == nil {
		s.api = must.Get(s.node.Client())
	}
}

func (s *stack) connectMail(ctx context.Context) {
	s.mail = must.Get(vendors.StartEmail(ctx, vendors.Config{Notify: func(r vendors.Receipt) {
		if r.Taken && s.onMail != nil {
			s.onMail(mailOf(r))
		}
	}}))
	account, secrets := s.mail.Integration(mailAccount)
	account.Channel = "inbox:" + mailAccount
	must.Do(s.api.Connect(ctx, account, secrets))
}

// createKey creates an API key, and returns its secret.
func (s *stack) createKey(ctx context.Context, fields map[string]any) string {
	var created struct{ Key string }
	must.Do(s.api.Call(ctx, http.MethodPost, "/api/keys", fields, &created))
	return created.Key
}

func (s *stack) productURL() string { return "http://" + s.productAddr }

// startProduct starts the product's backend, and waits until it listens.
func (s *stack) startProduct(ctx context.Context) {
	_, port, _ := net.SplitHostPort(s.productAddr)
	tokenKey := must.Get(os.ReadFile(filepath.Join(s.dir, "ws.key")))
	cmd := exec.CommandContext(context.WithoutCancel(ctx), "node", "server.js")
	cmd.Dir, cmd.Stderr = filepath.Join(s.repository, "docs", "example"), os.Stderr
	cmd.Env = append(os.Environ(), "PORT="+port, "DATABASE_URL="+s.db.DSN("postgres", pgtest.ServerPort), "WEDSYNC_KEY="+s.productKey,
		"WEDSYNC_URL="+s.node.URL(), "WEDSYNC_TOKEN_KEY="+string(bytes.TrimSpace(tokenKey)), "WEDSYNC_WEBHOOK_SECRET="+s.webhookSecret)
	s.product = must.Get(nodeproc.StartProcess(cmd))
	await(ctx, "the product to listen", func() bool {
		select {
		case <-s.product.Done():
			must.Failf(`the product has exited; "make example" installs its packages`)
		default:
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.productAddr)
		return err == nil && conn.Close() == nil
	})
}

// query returns the first column of a query's rows.
func (s *stack) query(ctx context.Context, sql string) []string {
	conn := must.Get(pgx.Connect(ctx, s.db.DSN("postgres", pgtest.ServerPort)))
	defer func() { _ = conn.Close(ctx) }()
	return must.Get(pgx.CollectRows(must.Get(conn.Query(ctx, sql)), pgx.RowTo[string]))
}

// awaitOutbox waits until wedsync has taken every row of the outbox, and fails if it has refused one.
func (s *stack) awaitOutbox(ctx context.Context) {
	await(ctx, "the outbox to be empty", func() bool { return s.query(ctx, "SELECT pending::text FROM wedsync.progress")[0] == "0" })
	if refused := s.query(ctx, "SELECT error || ': ' || event FROM wedsync.outbox"); len(refused) > 0 {
		must.Failf("wedsync has refused rows of the outbox:\n%s", strings.Join(refused, "\n"))
	}
}

func await(ctx context.Context, what string, done func() bool) {
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	for !done() {
		if err := nodeproc.Sleep(ctx, 50*time.Millisecond); err != nil {
			must.Failf("waiting for %s: %w", what, err)
		}
	}
}

// close stops whatever has been started, and removes its data.
func (s *stack) close() (err error) {
	if s.product != nil {
		s.product.Kill()
	}
	if s.node != nil {
		s.node.Kill()
	}
	if s.api != nil {
		s.api.Close()
	}
	if s.mail != nil {
		err = s.mail.Close()
	}
	if s.db != nil {
		err = errors.Join(err, s.db.Close())
	}
	return errors.Join(err, os.RemoveAll(s.dir))
}
