package analytics

import (
	"sync"
	"time"
)

// RecorderStatus describes the state of a recorder.
type RecorderStatus struct {
	Connected bool      `json:"connected"`           // the recorder is running and can write to ClickHouse
	Since     time.Time `json:"since"`               // when Connected last changed
	LastError string    `json:"lastError,omitempty"` // the most recent error, even if it is resolved
	Position  uint64    `json:"position"`            // all records up to this sequence number are in ClickHouse
	Lag       uint64    `json:"lag"`                 // estimated number of records after Position
}

// status guards a RecorderStatus.
type status struct {
	mu     sync.Mutex
	now    RecorderStatus
	logged bool // the current outage has been logged
}

func newStatus(now time.Time) *status { return &status{now: RecorderStatus{Since: now}} }

func (s *status) get() RecorderStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

// setFailed stores an error and reports whether it is the first of an outage.
func (s *status) setFailed(err error, now time.Time) (first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now.LastError = err.Error()
	if s.now.Connected {
		s.now.Connected, s.now.Since = false, now
	}
	first = !s.logged
	s.logged = true
	return first
}

// setConnected marks the recorder as connected. If it was disconnected, setConnected returns the length of the outage.
func (s *status) setConnected(now time.Time) (away time.Duration, changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now.Connected {
		return 0, false
	}
	away = now.Sub(s.now.Since)
	s.now.Connected, s.now.Since, s.logged = true, now, false
	return away, true
}

func (s *status) observe(position, lag uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now.Position, s.now.Lag = position, lag
}
