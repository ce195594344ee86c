package keeper

import (
	"fmt"
	"runtime/debug"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// PanicError means that a wedding's rules have panicked. The Keeper has dropped its unsaved changes, and remains usable.
type PanicError struct {
	Reason any
}

func (e *PanicError) Error() string {
	return fmt.Sprintf("the wedding's rules panicked: %.500v", e.Reason)
}

// recovered logs a panic with its stack trace, and stores it in *err. It must be called directly by defer.
func (k *Keeper) recovered(err *error) {
	reason := recover()
	if reason == nil {
		return
	}
	k.Log.Error().Str("wedding", facts.PublicID(k.id)).Str("panic", fmt.Sprint(reason)).Bytes("stack", debug.Stack()).
		Msg("the wedding's rules panicked; restarting from its stored record")
	*err = &PanicError{Reason: reason}
}
