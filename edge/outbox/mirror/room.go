package mirror

import (
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/edge/problem"
)

// errNoRoom is the reason for a write that is refused because a part of the log is full.
var errNoRoom = errors.New("it takes effect once wedsync has room for it")

// shortage records that a part of the log was full during one call of [Apply].
type shortage struct{ full *layout.FullError }

// note reports whether err means that one write lacks room. Almost every write needs room for events, so none passes another for that reason.
func (s *shortage) note(err error) bool {
	full, ok := errors.AsType[*layout.FullError](err)
	if !ok || full.Part == "events" {
		return false
	}
	s.full = full
	return true
}

// label makes the refusals of a change begin with the code log_full if any write lacked room. The others may depend on that write.
func (s *shortage) label(refusals []error) {
	for i, refusal := range refusals {
		if refusal != nil && s.full != nil {
			refusals[i] = fmt.Errorf("%s: %w (%w)", problem.LogFull, s.full, refusal)
		}
	}
}
