package actors_test

import (
	"errors"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/peers"
)

func TestWeddingRefusesBadCommandsOfOtherNodes(t *testing.T) {
	t.Parallel()
	x := &exchange{handlers: map[string]peers.Handler{}}
	n := start(t, func(c *actors.Config) { c.Peers = end{x, "n1"} })
	ask := func(command string) error {
		_, err := end{x, "n2"}.Ask(t.Context(), "n1", "actors.wedding", []byte(`{"id":"lena4","command":`+command+`}`))
		return err
	}
	participants := func() int { return len(n.record("lena4", func(*wedding.Wedding) bool { return true }).Active()) }
	if err := ask(`{"setParticipant":{"id":"ana","owner":{"supplierId":"ana"}}}`); err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]error{
		`{"dance":"ana"}`:        peers.ErrUnsupported,
		`{}`:                     peers.ErrUnsupported,
		`null`:                   weddings.ErrInvalidCommand,
		`{"apply":{"copies":2}}`: weddings.ErrInvalidCommand,
		`{"removeParticipant":"ana","delete":{}}`: weddings.ErrInvalidCommand,
	} {
		if err := ask(command); !errors.Is(err, want) || participants() != 1 {
			t.Errorf("%s: %v and %d participants, want %v and 1", command, err, participants(), want)
		}
	}
	if err := ask(`{"removeParticipant":"ana"}`); err != nil || participants() != 0 {
		t.Errorf("a valid removal: %v and %d participants", err, participants())
	}
	if restarts := n.restartsByKind()["wedding"]; restarts != 0 {
		t.Errorf("%v restarts", restarts)
	}
}
