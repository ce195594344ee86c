package testkit_test

import (
	"runtime"
	"testing"
	"weak"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestForgottenCleanupsKeepNothingAlive(t *testing.T) {
	t.Parallel()
	var fixture weak.Pointer[[1024]byte]
	t.Cleanup(func() {
		runtime.GC()
		if fixture.Value() != nil {
			t.Error("the finished test still refers to its fixture")
		}
	})
	t.Run("finished", func(t *testing.T) {
		t.Parallel()
		testkit.ForgetCleanups(t)
		large := new([1024]byte)
		fixture = weak.Make(large)
		t.Cleanup(func() { clear(large[:]) })
	})
}
