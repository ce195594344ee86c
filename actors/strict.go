package actors

import (
	"github.com/wedsync/wedsync/actors/internal/planning/strict"
	"github.com/wedsync/wedsync/cluster/journal"
)

// StrictMode applies the setting weddings.strict to the events that a node accepts.
type StrictMode = strict.Mode

// NewStrictMode returns a StrictMode that keeps its findings in a bucket. The caller runs its Run method as a job.
// declared reports whether the product has declared that an event type states facts.
func (s *System) NewStrictMode(on bool, declared func(eventType string) bool, bucket *journal.Bucket) *StrictMode {
	return strict.New(s.weddings, on, declared, bucket)
}
