package keeper_test

import (
	"context"
	"errors"
	"testing"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// undeclared is a command that is missing from the list.
type undeclared struct{ *keeper.Delete }

func TestBadCommandsReachNoWedding(t *testing.T) {
	t.Parallel()
	s := &keeper.Service{Ask: func(_ context.Context, _ string, r keeper.Request) (keeper.Result, error) {
		t.Errorf("%#v was sent", r.Command)
		return keeper.Result{}, nil
	}}
	for cmd, want := range map[keeper.Command]error{
		nil:                         keeper.ErrUnknownCommand,
		undeclared{}:                keeper.ErrUnknownCommand,
		&keeper.Apply{}:             keeper.ErrInvalidCommand,
		&keeper.RemoveParticipant{}: facts.ErrNotFound,
	} {
		if _, err := s.Do(t.Context(), "c1", cmd); !errors.Is(err, want) {
			t.Errorf("%#v: %v, want %v", cmd, err, want)
		}
	}
}
