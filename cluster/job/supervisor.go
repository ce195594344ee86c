package job

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
)

// Func is a job. It returns when ctx is done, or when it has nothing more to do.
type Func = func(ctx context.Context) error

// Config configures a Supervisor. All fields are optional.
type Config struct {
	Restart RestartPolicy
	Logger  zerolog.Logger
	Metrics prometheus.Registerer
	Now     func() time.Time // dates the panics; default time.Now
	// Wrap replaces a job's function before each run, so that tests can inject faults.
	Wrap func(name string, run Func) Func
}

// Supervisor restarts jobs that panic, and keeps their history. It is safe for concurrent use. A nil Supervisor runs jobs
// without supervision, and cannot list them.
type Supervisor struct {
	cfg    Config
	panics *prometheus.CounterVec

	mu   sync.Mutex // also guards the values of jobs
	jobs map[key]*state
}

// key identifies a job on its node.
type key struct {
	name  string
	shard int
}

// noShard is the shard of a job that belongs to the whole node.
const noShard = -1

// NewSupervisor returns a Supervisor and registers its metric.
func NewSupervisor(cfg Config) *Supervisor {
	cfg.Restart = cfg.Restart.WithDefaults()
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	s := &Supervisor{cfg: cfg, jobs: map[key]*state{}}
	s.panics = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_job_panics_total", Help: "Panics in background jobs, by the job's name.",
	}, []string{"name"}) // Prometheus sets the label "job" itself
	if cfg.Metrics != nil {
		cfg.Metrics.MustRegister(s.panics)
	}
	return s
}

// Run calls run and returns its result. If run panics, Run cancels its context and calls it again after a backoff. It
// returns nil if ctx is done during the backoff. Concurrent calls with the same name count as one job.
func (s *Supervisor) Run(ctx context.Context, name string, run Func) error {
	return s.supervise(ctx, key{name, noShard}, run)
}

// Loop is like Run, for a job that returns no error.
func (s *Supervisor) Loop(ctx context.Context, name string, run func(context.Context)) {
	s.ShardLoop(ctx, name, noShard, run)
}

// ShardLoop is like Loop, for a job that each shard has.
func (s *Supervisor) ShardLoop(ctx context.Context, name string, shard int, run func(context.Context)) {
	_ = s.supervise(ctx, key{name, shard}, func(ctx context.Context) error {
		run(ctx)
		return nil
	})
}

func (s *Supervisor) supervise(ctx context.Context, k key, run Func) (err error) {
	if s == nil {
		return run(ctx)
	}
	j := s.enter(k)
	defer s.leave(j)
	ctx = context.WithValue(ctx, reporterKey{}, func(c *caught) { s.report(j, c) })
	for {
		c := catch(func() { err = s.runOnce(ctx, k.name, run) })
		if c == nil {
			return err
		}
		s.report(j, c)
		if !backoff.Sleep(ctx, s.scheduleRestart(j)) {
			return nil
		}
		s.countRestart(j)
	}
}

func (s *Supervisor) runOnce(ctx context.Context, name string, run Func) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if s.cfg.Wrap != nil {
		run = s.cfg.Wrap(name, run)
	}
	return run(ctx)
}

// enter adds a job to the list.
func (s *Supervisor) enter(k key) *state {
	s.mu.Lock()
	defer s.mu.Unlock()
	j := s.jobs[k]
	if j == nil {
		j = &state{Name: k.name}
		if k.shard != noShard {
			j.Shard = &k.shard
		}
		s.jobs[k] = j
		s.panics.WithLabelValues(k.name) // starts at 0, so that the first panic is an increase
	}
	j.runs++
	return j
}

// leave removes a job from the list, but keeps its history.
func (s *Supervisor) leave(j *state) {
	s.mu.Lock()
	defer s.mu.Unlock()
	j.runs--
	j.RestartAt = time.Time{}
}

// report logs and counts a panic.
func (s *Supervisor) report(j *state, c *caught) {
	log := s.cfg.Logger.With().Str("job", j.Name)
	if j.Shard != nil {
		log = log.Int("shard", *j.Shard)
	}
	logger := log.Logger()
	logger.Error().Str("panic", c.Text).Str("stack", c.Stack).Msg("job panicked")
	s.panics.WithLabelValues(j.Name).Inc()

	s.mu.Lock()
	defer s.mu.Unlock()
	j.notePanic(c.Text, s.cfg.Now(), s.cfg.Restart.Window)
}

// scheduleRestart returns the delay before a job's next run.
func (s *Supervisor) scheduleRestart(j *state) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	j.streak++
	delay := s.cfg.Restart.Delay(j.streak, rand.Float64())
	j.RestartAt = s.cfg.Now().Add(delay)
	return delay
}

func (s *Supervisor) countRestart(j *state) {
	s.mu.Lock()
	defer s.mu.Unlock()
	j.Restarts++
	j.RestartAt = time.Time{}
}
