package health

import (
	"errors"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// fullFor is how long the health of an integration mentions a refused write. The write is retried sooner.
const fullFor = 3 * logops.MaxPause

// fullLog is the error with which a full log refused a delivery's result.
type fullLog struct {
	why string
	at  time.Time
}

// NoteFull remembers an error if it means that the log has no room for an integration's results.
func (s *Store) NoteFull(integration string, err error) {
	if errors.Is(err, stream.ErrFull) {
		s.full.Store(integration, fullLog{err.Error(), s.Now()})
	}
}

// LogFull returns why the log refuses an integration's results, or "" if it does not.
func (s *Store) LogFull(integration string) string {
	v, _ := s.full.Load(integration)
	if f, ok := v.(fullLog); ok && s.Now().Sub(f.at) < fullFor {
		return f.why
	}
	return ""
}
