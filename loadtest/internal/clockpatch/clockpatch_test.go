package clockpatch_test

import (
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/clockpatch"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestPatchFitsThisVersionOfGo(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	if _, err := clockpatch.Write(t.Context(), t.TempDir(), nil); err != nil {
		t.Error(err)
	}
}
