package job

import (
	"slices"
	"time"
)

// A job is failing while it has panicked failingPanics times within failingWindow. The window is much longer than the
// policy's, because some jobs work only once in ten minutes.
const (
	failingPanics = 3
	failingWindow = 30 * time.Minute
)

// Status describes a job on one node. Its history includes earlier calls of Run for the same job.
type Status struct {
	Name      string
	Shard     *int      // nil if the job belongs to the whole node
	Restarts  uint64    // restarts after a panic
	RestartAt time.Time // zero unless the job is waiting for its restart
	Panic     string    // the text of the last panic
	PanicAt   time.Time // zero if the job has never panicked
}

// state is what a Supervisor knows about one job.
type state struct {
	Status
	runs   int         // calls of Run in progress
	streak int         // restarts since the last quiet RestartPolicy.Window
	recent []time.Time // of the last failingPanics panics, oldest first
}

func (j *state) notePanic(text string, now time.Time, window time.Duration) {
	if now.Sub(j.PanicAt) >= window {
		j.streak = 0
	}
	j.Panic, j.PanicAt = text, now
	j.recent = append(j.recent, now)
	if len(j.recent) > failingPanics {
		j.recent = j.recent[1:]
	}
}

func (j *state) failing(now time.Time) bool {
	return len(j.recent) == failingPanics && now.Sub(j.recent[0]) < failingWindow
}

// List returns the jobs that are running or waiting for a restart, in no particular order.
func (s *Supervisor) List() []Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []Status
	for _, j := range s.jobs {
		if j.runs > 0 {
			all = append(all, j.Status)
		}
	}
	return all
}

// Failing returns the sorted names of the jobs that have panicked three times within the last 30 minutes.
func (s *Supervisor) Failing() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var names []string
	now := s.cfg.Now()
	for _, j := range s.jobs {
		if j.failing(now) {
			names = append(names, j.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
