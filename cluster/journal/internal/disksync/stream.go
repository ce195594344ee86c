package disksync

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// All is the sequence to pass to Sync for a write whose sequence is unknown, such as a deletion.
const All = math.MaxUint64

// ErrFailed means that the operating system reported an error for a sync. The error is permanent: the system may
// have discarded the data, so a later sync that succeeds would prove nothing.
var ErrFailed = errors.New("the disk failed to sync")

// Config configures a Stream. All fields are required.
type Config struct {
	Dir     string               // the stream's directory, which contains msgs
	Fsync   func(*os.File) error // (*os.File).Sync except in tests
	Timeout time.Duration        // how long Sync waits for the disk
	Synced  func(time.Duration)  // called with the duration of each group's sync
	Failed  func(error)          // called once, after Sync has started to fail with ErrFailed
}

// Stream syncs the files of one stream. It is safe for concurrent use.
type Stream struct {
	cfg     Config
	files   *files        // used only by run
	synced  atomic.Uint64 // all messages up to this sequence are on disk
	running sync.WaitGroup

	mu      sync.Mutex
	current *group // the group that is being synced; nil if run is not running
	next    *group // the group that new callers join; nil if it would be empty
	err     error  // the permanent error
}

// group is a set of callers that share one sync.
type group struct {
	want uint64 // the highest sequence that a caller needs
	size int
	done chan struct{}
	err  error // set before done is closed
}

// Open prepares to sync a stream while nothing is being appended to it. The caller must then sync the existing
// files with Tree, before the first call of Sync.
func Open(cfg Config) (*Stream, error) {
	files, err := openFiles(cfg.Dir, cfg.Fsync)
	if err != nil {
		return nil, err
	}
	return &Stream{cfg: cfg, files: files}, nil
}

// Sync returns when the messages up to seq are on disk. The server must have written them before the call. Sync
// returns immediately if an earlier sync has covered them.
//
// It fails with ErrFailed, with os.ErrClosed after Close, with os.ErrDeadlineExceeded after Config.Timeout, with
// the context's error, or with an error from reading the files.
func (s *Stream) Sync(ctx context.Context, seq uint64) error {
	if seq <= s.synced.Load() {
		return nil
	}
	earlier, own, err := s.join(seq)
	if err != nil {
		return err
	}
	timeout := time.NewTimer(s.cfg.Timeout)
	defer timeout.Stop()
	for {
		select {
		case <-earlier: // the message may have been written just before that sync started
			if earlier = nil; seq <= s.synced.Load() {
				return nil
			}
		case <-own.done:
			return own.err
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout.C:
			return fmt.Errorf("the disk did not sync within %v: %w", s.cfg.Timeout, os.ErrDeadlineExceeded)
		}
	}
}

// join adds a caller to a group whose sync has not started. If another sync is in progress, earlier is closed when
// that sync ends.
func (s *Stream) join(seq uint64) (earlier <-chan struct{}, own *group, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.err != nil:
		return nil, nil, s.err
	case s.current == nil:
		own = &group{want: seq, size: 1, done: make(chan struct{})}
		s.current = own
		s.running.Go(func() { s.run(own) })
		return nil, own, nil
	case s.next == nil:
		s.next = &group{done: make(chan struct{})}
	}
	s.next.want = max(s.next.want, seq)
	s.next.size++
	return s.current.done, s.next, nil
}

// Waiting returns the number of callers in the current group and the next one.
func (s *Stream) Waiting() (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range []*group{s.current, s.next} {
		if g != nil {
			n += g.size
		}
	}
	return n
}

// run syncs g and then the following groups, until no caller is waiting.
func (s *Stream) run(g *group) {
	var failed error
	for g != nil {
		if g.err = failed; failed == nil {
			g.err = s.flush(g.want)
		}
		s.mu.Lock()
		if errors.Is(g.err, ErrFailed) {
			failed, s.err = g.err, g.err
		}
		close(g.done)
		g = s.next
		s.current, s.next = g, nil
		s.mu.Unlock()
	}
	if failed != nil {
		s.cfg.Failed(failed)
	}
}

func (s *Stream) flush(want uint64) error {
	if want <= s.synced.Load() {
		return nil
	}
	begun, before := time.Now(), s.files.syncs
	seq, err := s.files.flush(want)
	if s.files.syncs > before {
		s.cfg.Synced(time.Since(begun))
	}
	if err == nil {
		s.synced.Store(max(s.synced.Load(), seq))
	}
	return err
}

// Close waits for the pending syncs and closes the files.
func (s *Stream) Close() {
	s.mu.Lock()
	if s.err == nil {
		s.err = os.ErrClosed
	}
	s.mu.Unlock()
	s.running.Wait()
	s.files.last.close()
}
