package checker_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

func TestOverloadExcusesOnlyPromptRetryableErrors(t *testing.T) {
	t.Parallel()
	from := time.Now()
	for name, tt := range map[string]struct {
		retryable, overload bool
		after, took         time.Duration
		clean               bool
	}{
		"retryable":     {retryable: true, overload: true, took: time.Second, clean: true},
		"final":         {overload: true, took: time.Second},
		"another fault": {retryable: true, took: time.Second},
		"afterward":     {retryable: true, overload: true, after: time.Hour, took: time.Second},
		"slow":          {retryable: true, overload: true, took: 20 * time.Second},
	} {
		for _, outcome := range []checker.Outcome{checker.Refused, checker.Failed} {
			got := checker.Check(&checker.History{
				Ops:    []checker.Op{{Outcome: outcome, Retryable: tt.retryable, Start: from.Add(tt.after), End: from.Add(tt.after + tt.took)}},
				Faults: []checker.Window{{Overload: tt.overload, From: from, To: from.Add(time.Minute)}},
			})
			if got.Clean() != tt.clean {
				t.Errorf("%s: %+v", name, got)
			}
		}
	}
}
