package must_test

import (
	"io"
	"strconv"
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

func TestCatchReturnsTheFirstError(t *testing.T) {
	t.Parallel()
	steps := 0
	err := must.Catch(func() {
		defer func() { steps++ }()
		steps += must.Get(strconv.Atoi("10"))
		must.Failf("step 2: %w", io.EOF)
		steps += 100
	})
	if err == nil || err.Error() != "step 2: EOF" || steps != 11 {
		t.Errorf("%v after %d steps", err, steps)
	}
	if err := must.Catch(func() { must.Do(nil) }); err != nil {
		t.Error(err)
	}
}

func TestCatchDoesNotHideBugs(t *testing.T) {
	t.Parallel()
	defer func() {
		if recover() == nil {
			t.Error("the panic was swallowed")
		}
	}()
	_ = must.Catch(func() { panic(io.EOF) })
}
