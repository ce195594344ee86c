package nodeproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Config says which node to run. Binary and Dir are required.
type Config struct {
	Binary string
	Prefix []string  // a wrapper command, such as ip netns exec NAME
	Dir    string    // the node's data directory; it is not removed when the node exits
	Addr   string    // host:port to listen on; default FreeAddress
	Flags  []string  // extra flags for "wedsync serve"; --addr and --data are set automatically
	Env    []string  // NAME=value, added to this process's environment
	Stderr io.Writer // default: discarded
	// Isolated makes the node ignore wedsync.yaml and this process's WEDSYNC_ variables, which may describe a real installation.
	Isolated bool
}

func (c Config) environment() []string {
	env := os.Environ()
	if c.Isolated {
		env = slices.DeleteFunc(env, func(variable string) bool { return strings.HasPrefix(variable, "WEDSYNC_") })
		env = append(env, "WEDSYNC_CONFIG="+os.DevNull)
	}
	return append(env, c.Env...)
}

// withoutOverridden drops each flag with a value that is repeated later, so that a caller can append to a list of defaults.
func withoutOverridden(flags []string) (kept []string) {
	for i := 0; i < len(flags); i++ {
		hasValue := i+1 < len(flags) && strings.HasPrefix(flags[i], "--") && !strings.HasPrefix(flags[i+1], "--")
		if hasValue && flags[i] != "--set" && slices.Contains(flags[i+2:], flags[i]) {
			i++
			continue
		}
		kept = append(kept, flags[i])
	}
	return kept
}

// Node is a wedsync process.
type Node struct {
	Process
	cfg Config
}

// Start starts a node without waiting for it. Call Ready to wait until it serves requests.
func Start(cfg Config) (*Node, error) {
	if cfg.Addr == "" {
		var err error
		if cfg.Addr, err = FreeAddress(); err != nil {
			return nil, err
		}
	}
	args := append([]string{"serve", "--addr", cfg.Addr, "--data", cfg.Dir}, withoutOverridden(cfg.Flags)...)
	command := slices.Concat(cfg.Prefix, []string{cfg.Binary}, args)
	cmd := exec.Command(command[0], command[1:]...) //nolint:noctx // the caller stops it
	cmd.Env, cmd.Stderr = cfg.environment(), cfg.Stderr
	n := &Node{cfg: cfg}
	if err := n.start(cmd); err != nil {
		return nil, fmt.Errorf("starting a node: %w", err)
	}
	return n, nil
}

// URL returns the node's base URL, such as http://127.0.0.1:20123.
func (n *Node) URL() string { return "http://" + n.cfg.Addr }

// WebSocketURL returns the URL of the node's WebSocket endpoint.
func (n *Node) WebSocketURL() string { return "ws://" + n.cfg.Addr + "/connection/websocket" }

// Ready waits until the node reports that it is ready, even if it is degraded. It returns an error if the
// process exits or ctx is done first.
func (n *Node) Ready(ctx context.Context) error {
	last := errors.New("no readiness check has completed")
	for {
		err := n.CheckReady(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil {
			last = err
		}
		// A benchmark learns the time of a start to within 2 %, and a slow start costs few requests.
		pause := min(max(time.Since(n.started)/50, 2*time.Millisecond), 100*time.Millisecond)
		select {
		case <-time.After(pause):
		case <-n.done:
			return fmt.Errorf("the node exited before it was ready: %w", cmp.Or(n.err, errors.New("exit code 0")))
		case <-ctx.Done():
			return fmt.Errorf("the node is not ready: %w (%w)", last, ctx.Err())
		}
	}
}

// CheckReady requests /readyz once, and returns nil if the node is ready.
func (n *Node) CheckReady(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, n.URL()+"/readyz", http.NoBody)
	if err != nil {
		return err
	}
	client := &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("/readyz returned %d", resp.StatusCode)
	}
	return nil
}

// Stop is StopBy with SIGTERM.
func (n *Node) Stop(ctx context.Context) error { return n.StopBy(ctx, syscall.SIGTERM) }

// StopBy sends a signal and waits for the process to exit. It returns nil if the exit code is 0. If ctx is done
// first, it kills the process.
func (n *Node) StopBy(ctx context.Context, signal syscall.Signal) error {
	_ = n.cmd.Process.Signal(signal)
	select {
	case <-n.done:
		return n.err
	case <-ctx.Done():
		n.Kill()
		return fmt.Errorf("the node did not stop: %w", ctx.Err())
	}
}

// ExitCode returns the exit code of a process that has exited, or -1 if a signal killed it.
func (n *Node) ExitCode() int { return n.cmd.ProcessState.ExitCode() }

// Client returns a Client with the node's own API key. The node must have been ready at least once.
func (n *Node) Client() (*Client, error) {
	key, err := os.ReadFile(filepath.Join(n.cfg.Dir, "api.key"))
	if err != nil {
		return nil, err
	}
	return NewClient(n.URL(), strings.TrimSpace(string(key))), nil
}
