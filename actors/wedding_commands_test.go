package actors_test

import (
	"bytes"
	"errors"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/job"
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
	participants := func() int {
		return len(n.record("lena4", func(*wedding.Wedding) bool { return true }).Participants.Active())
	}
	if err := ask(`{"setParticipant":{"id":"ana","owner":{"supplierId":"ana"}}}`); err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]error{
		`{"dance":"ana"}`:        peers.ErrUnsupported,
		`{}`:                     peers.ErrUnsupported,
		`null`:                   keeper.ErrInvalidCommand,
		`{"apply":{"copies":2}}`: keeper.ErrInvalidCommand,
		`{"removeParticipant":"ana","delete":{}}`: keeper.ErrInvalidCommand,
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

// stackLog is a log that keeps its last entry with a stack trace.
type stackLog struct{ atomic.Value }

func (l *stackLog) Write(entry []byte) (int, error) {
	if bytes.Contains(entry, []byte(`"stack":`)) {
		l.Store(string(entry))
	}
	return len(entry), nil
}

func TestPanicInAWeddingsRulesIsARestartAndDelaysNoDelivery(t *testing.T) {
	t.Parallel()
	const frame = "keeper.(*Apply).run"
	var armed atomic.Bool
	var log stackLog
	n := start(t, func(c *actors.Config) {
		c.Restart = job.RestartPolicy{Initial: time.Hour, Max: time.Hour}
		c.Logger = zerolog.New(&log)
		c.Now = func() time.Time {
			if armed.Load() && bytes.Contains(debug.Stack(), []byte(frame)) {
				armed.Store(false)
				panic("a defect in the rules")
			}
			return time.Now()
		}
	})
	d := n.desk("couple:**")
	n.announce(news{payload: atBarn})
	n.results(1)
	armed.Store(true)
	n.announce(news{payload: atMill})
	d.await("Barn Mill")
	n.awaitActor("the restart", observer.ActorQuery{Kind: "wedding", ID: "lena4"}, func(a observer.ActorStatus) bool {
		return a.State == "running" && a.Restarts == 1 && a.LastPanic.Text == "a defect in the rules"
	})
	if restarts := n.restartsByKind()["wedding"]; restarts != 1 {
		t.Errorf("the metric has %v restarts, want 1", restarts)
	}
	if entry, _ := log.Load().(string); !strings.Contains(entry, frame) {
		t.Errorf("the log lacks the panic's stack trace: %s", entry)
	}
	n.converged("lena4", "Mill")
}
