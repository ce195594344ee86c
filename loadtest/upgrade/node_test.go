package upgrade_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// place is a data directory and an address at which different programs run in turn.
type place struct {
	*nodeproc.Node // the node started last

	t   *testing.T
	cfg nodeproc.Config
	api *nodeproc.Client
	log string // the file with the nodes' standard error
}

// newPlace returns a place without a running node. The flags go to "wedsync serve".
func newPlace(t *testing.T, flags ...string) *place {
	t.Helper()
	addr, err := nodeproc.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	p := &place{t: t, log: filepath.Join(t.TempDir(), "stderr")}
	stderr, err := os.Create(p.log)
	if err != nil {
		t.Fatal(err)
	}
	p.cfg = nodeproc.Config{
		Dir: filepath.Join(t.TempDir(), "data"), Addr: addr, Stderr: stderr,
		Flags: append([]string{"--log-format", "json", "--set", "delivery.allowPrivate=127.0.0.0/8"}, flags...),
	}
	t.Cleanup(func() {
		if p.Node != nil {
			p.Kill()
		}
		if p.api != nil {
			p.api.Close()
		}
		_ = stderr.Close()
		text, err := os.ReadFile(stderr.Name())
		if err != nil || bytes.Contains(text, []byte("\npanic: ")) || bytes.Contains(text, []byte(`"panic":`)) {
			t.Errorf("a node panicked, or its log cannot be read: %v", err)
		}
		if t.Failed() {
			text, _, _ = bytes.Cut(text, []byte("\nSIGQUIT"))
			t.Logf("the end of the log of the nodes at %s:\n%s", addr, text[max(0, len(text)-20_000):])
		}
	})
	return p
}

// begin starts a node of the program on the existing data.
func (p *place) begin(program string, flags ...string) {
	p.t.Helper()
	cfg := p.cfg
	cfg.Binary, cfg.Flags = program, append(cfg.Flags[:len(cfg.Flags):len(cfg.Flags)], flags...)
	var err error
	if p.Node, err = nodeproc.Start(cfg); err != nil {
		p.t.Fatal(err)
	}
}

// ready waits until the node serves.
func (p *place) ready(ctx context.Context) {
	p.t.Helper()
	err := p.Ready(ctx)
	if err != nil {
		p.t.Fatalf("%v\n%s", err, p.abort(ctx))
	}
	if p.api == nil {
		p.api, err = p.Client()
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// abort ends a node that does not start. It returns the node's last messages and the stack of its main goroutine.
func (p *place) abort(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), testkit.Timeout)
	defer cancel()
	_ = p.StopBy(ctx, syscall.SIGQUIT) // the exit code is never 0
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	messages, stacks, _ := strings.Cut(string(text), "\nSIGQUIT")
	_, stack, _ := strings.Cut(stacks, "\ngoroutine 1 ")
	stack, _, _ = strings.Cut(stack, "\n\n")
	return messages[max(0, len(messages)-1000):] + "\n" + stack
}

// stop shuts the node down gracefully.
func (p *place) stop(ctx context.Context) {
	p.t.Helper()
	if err := p.Stop(ctx); err != nil {
		p.t.Fatalf("SIGTERM: the node ended with %v, want exit code 0", err)
	}
}
