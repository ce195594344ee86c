package ingest

import (
	"fmt"
	"time"

	"github.com/wedsync/wedsync/edge/problem"
)

// Reject explains why a draft was not published. Nothing was appended, except possibly with status 503, when
// the log's acknowledgment may have been lost. Retrying with the same id is safe.
type Reject struct { //nolint:errname // the manual shows this name
	Code       string        // a code from package problem, such as problem.PayloadTooLarge
	Status     int           // the code's HTTP status
	Detail     string        // the invalid value and what is allowed
	RetryAfter time.Duration // 0 means that retrying the same draft will not help
	Err        error         // the cause, if any; not shown to the sender
}

func (e *Reject) Error() string { return e.Code + ": " + e.Detail }

// Unwrap returns the cause.
func (e *Reject) Unwrap() error { return e.Err }

func reject(code, format string, args ...any) *Reject {
	return &Reject{Code: code, Status: problem.Status(code), Detail: fmt.Sprintf(format, args...)}
}

// Problem converts the rejection to an HTTP error response.
func (e *Reject) Problem() *problem.Problem {
	return problem.New(e.Code, "%s", e.Detail).After(e.RetryAfter).Because(e.Err)
}

var _ problem.Problematic = (*Reject)(nil)
