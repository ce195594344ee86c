package embedded

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
)

// ErrLocked is wrapped by the error of Start if another engine is using the directory.
var ErrLocked = errors.New("the directory is in use by another embedded ClickHouse")

// Server is a running engine, which is restarted if it exits unexpectedly. Its methods are safe for concurrent use.
type Server struct {
	launcher launcher
	proxy    *proxy
	version  string

	ctx    context.Context // cancelled by Stop, which holds mu meanwhile
	cancel context.CancelFunc
	done   chan struct{}
	err    error // read after done is closed

	mu       sync.Mutex
	current  *instance
	restarts int
}

// Start starts an engine and returns when it accepts queries. It searches for the engine in this order:
// Config.Library, LibraryEnv, the PATH (clickhouse), node_modules and loadtest/js/node_modules in the working
// directory, the program's directory and their parents, and finally the data directory.
//
// The error wraps ErrNotAvailable or ErrLocked, or describes why the engine failed to start.
func Start(ctx context.Context, cfg Config) (*Server, error) {
	e, err := newSearch(cfg).find(ctx)
	if err != nil {
		return nil, err
	}
	if e.library && !canBeChild.Load() {
		return nil, fmt.Errorf("%w that this program can start: %s is a library; call embedded.MaybeRunChild first thing in main, or put a clickhouse binary on the PATH", ErrNotAvailable, e.path)
	}
	f, err := newFiles(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("embedded ClickHouse: %w", err)
	}
	lock, err := waitLock(ctx, f, cmp.Or(cfg.LockWait, 10*time.Second))
	if err != nil {
		return nil, err
	}
	s, err := launch(ctx, e, f, lock, cfg)
	if err != nil {
		unlock(lock)
		return nil, fmt.Errorf("embedded ClickHouse (%s): %w", e.path, err)
	}
	go s.supervise(s.current)
	return s, nil
}

// launch brings up the first instance and opens the proxy to it.
func launch(ctx context.Context, e engine, f files, lock *os.File, cfg Config) (*Server, error) {
	password, err := f.password()
	if err != nil {
		return nil, err
	}
	if err := f.configure(password); err != nil {
		return nil, err
	}
	last, _ := f.readEndpoint() // a new directory has none
	p, err := openProxy(ctx, cfg.Port, last.Port, password)
	if err != nil {
		return nil, err
	}
	l := launcher{engine: e, files: f, lock: lock, password: password, log: cfg.Logger}
	in, err := l.launch(ctx)
	if err != nil {
		p.close()
		return nil, err
	}
	s := &Server{launcher: l, proxy: p, version: in.version, done: make(chan struct{}), current: in}
	if err := f.writeEndpoint(endpoint{DSN: s.DSN(), Analyst: s.AnalystDSN(), Port: p.port(), Version: in.version, PID: in.process.pid}); err != nil {
		p.close()
		in.kill()
		return nil, err
	}
	p.engine.Store(in)
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s, nil
}

// waitLock acquires the directory's lock. It waits because the engine of a killed node may still be exiting.
func waitLock(ctx context.Context, f files, wait time.Duration) (*os.File, error) {
	deadline := time.After(wait)
	for {
		lock, err := f.lock()
		if !errors.Is(err, errLocked) {
			return lock, err
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-deadline:
			who := ""
			if e, err := f.readEndpoint(); err == nil {
				who = fmt.Sprintf(" (process %d)", e.PID)
			}
			return nil, fmt.Errorf("%w%s: %s; stop the other node or use another data directory", ErrLocked, who, f.dir)
		}
	}
}

// Restart policy. The pause doubles with each restart, and is reset if the engine ran for longer than stableAfter.
// The server gives up after launchTries consecutive failures to start.
const (
	firstPause  = 50 * time.Millisecond
	maxPause    = time.Second
	stableAfter = time.Minute
	launchLimit = 2 * time.Minute
	launchTries = 5
)

// supervise restarts the engine whenever it exits, until Stop is called.
func (s *Server) supervise(in *instance) {
	defer close(s.done)
	defer s.cancel()
	defer unlock(s.launcher.lock)
	defer s.proxy.close()
	pauses := backoff.Backoff{First: firstPause, Max: maxPause}
	for {
		since := time.Now()
		in.wait()
		s.proxy.engine.Store(nil)
		if s.ctx.Err() != nil {
			return
		}
		if time.Since(since) > stableAfter {
			pauses.Reset()
		}
		s.launcher.log.Warn().Err(in.process.err).Msg("embedded ClickHouse exited and is restarting; records wait in the log")
		var err error
		if in, err = s.relaunch(&pauses); err != nil {
			s.err = fmt.Errorf("embedded ClickHouse exited and cannot be restarted: %w", err)
		}
		if in == nil {
			return
		}
	}
}

// relaunch starts a new instance. It returns nil and no error if Stop was called.
func (s *Server) relaunch(pauses *backoff.Backoff) (*instance, error) {
	for try := 1; pauses.Wait(s.ctx); try++ {
		ctx, cancel := context.WithTimeout(s.ctx, launchLimit)
		in, err := s.launcher.launch(ctx)
		cancel()
		switch {
		case err == nil && s.adopt(in):
			return in, nil
		case s.ctx.Err() != nil:
			return nil, nil
		case try == launchTries:
			return nil, err
		}
	}
	return nil, nil
}

// adopt makes the instance the current one, or kills it if Stop was called in the meantime.
func (s *Server) adopt(in *instance) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		in.kill()
		return false
	}
	s.current = in
	s.restarts++
	s.proxy.engine.Store(in)
	return true
}

// DSN returns the DSN for analytics.Open. It does not change while the server runs. A later server on the same
// directory has the same DSN, unless another process has taken the port.
func (s *Server) DSN() string { return dsn(s.proxy.port(), user, s.launcher.password) }

// AnalystDSN is like DSN, for a user that can only read. That user can also use ClickHouse's HTTP interface, on the
// same port.
func (s *Server) AnalystDSN() string {
	return dsn(s.proxy.port(), analyst, s.proxy.passwords.analyst())
}

// Version returns the engine's version, such as "26.7.2.1".
func (s *Server) Version() string { return s.version }

// PID returns the id of the current engine process.
func (s *Server) PID() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current.process.pid
}

// Restarts returns how often the engine was restarted after an unexpected exit.
func (s *Server) Restarts() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.restarts
}

// Done returns a channel that is closed after Stop, or when the engine could not be restarted.
func (s *Server) Done() <-chan struct{} { return s.done }

// Err returns the reason why the engine could not be restarted. It is nil before Done is closed, and after Stop.
func (s *Server) Err() error {
	select {
	case <-s.done:
		return s.err
	default:
		return nil
	}
}

// Stop shuts the engine down cleanly, or kills it if ctx is done first. No data is lost in either case.
// Stop returns when the engine has exited, and may be called more than once.
func (s *Server) Stop(ctx context.Context) error {
	s.mu.Lock()
	first, in := s.ctx.Err() == nil, s.current
	s.cancel()
	s.mu.Unlock()
	if first {
		s.proxy.close()
		in.shutdown(ctx)
	}
	select {
	case <-s.done:
		return nil
	case <-ctx.Done():
		in.process.kill()
		<-s.done
		return fmt.Errorf("embedded ClickHouse did not stop in time and was killed: %w", ctx.Err())
	}
}
