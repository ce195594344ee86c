package observer

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/peers"
)

// tree is a supervisor whose children run each func() that they receive. It restarts a child only on request.
type tree struct {
	Table
	root      *actor.RootContext
	parent    *actor.PID
	restarted atomic.Int32
}

func (*tree) Receive(c actor.Context) {
	if do, ok := c.Message().(func(actor.Context)); ok {
		do(c)
	}
}

func (*tree) HandleFailure(*actor.ActorSystem, actor.Supervisor, *actor.PID, *actor.RestartStatistics, any, any) {
}

// withTree runs a test with a fake clock.
func withTree(t *testing.T, test func(*testing.T, *tree)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
		tr := &tree{root: system.Root}
		tr.parent = tr.root.Spawn(actor.PropsFromProducer(func() actor.Actor { return tr }))
		test(t, tr)
	})
}

// supervise runs do in the supervisor and waits until all actors are idle or blocked.
func (tr *tree) supervise(do func(actor.Context)) {
	tr.root.Send(tr.parent, do)
	synctest.Wait()
}

func (tr *tree) spawn(name Name) (pid *actor.PID) {
	tr.supervise(func(c actor.Context) {
		pid = c.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if do, ok := c.Message().(func()); ok {
				do()
			}
		}, tr.Observe(name, func() { tr.restarted.Add(1) })))
	})
	return pid
}

func (tr *tree) send(pid *actor.PID, messages ...func()) {
	for _, m := range messages {
		tr.root.Send(pid, m)
	}
	synctest.Wait()
}

func (tr *tree) restart(pid *actor.PID) {
	tr.supervise(func(c actor.Context) { c.(actor.Supervisor).RestartChildren(pid) })
}

func (tr *tree) stop(pid *actor.PID) { tr.supervise(func(c actor.Context) { c.Stop(pid) }) }

func (tr *tree) list(q ActorQuery) ActorList { return tr.List("n1", q, time.Now()) }

func (tr *tree) first() ActorStatus { return tr.list(ActorQuery{}).Items[0] }

func nothing() {}

func crash() { panic("a defect") }

func idsOf(list ActorList) (ids []string) {
	for _, s := range list.Items {
		ids = append(ids, s.ID)
	}
	return ids
}

func TestStuckActorIsListedWithItsMailbox(t *testing.T) {
	t.Parallel()
	withTree(t, func(t *testing.T, tr *tree) {
		t.Helper()
		pid, release := tr.spawn(Name{Channel, 3, "a"}), make(chan struct{})
		<-time.After(time.Hour) // time spent idle does not count
		tr.send(pid, func() { <-release }, nothing, nothing)
		if s := tr.first(); s.State != running || s.Mailbox != 2 {
			t.Errorf("at the start of a message: %+v", s)
		}
		<-time.After(stuckAfter)
		if s := tr.first(); s.State != stuck || s.Mailbox != 2 || s.BusyFor != event.Duration(stuckAfter) || *s.Shard != 3 {
			t.Errorf("while blocked: %+v", s)
		}
		close(release)
		synctest.Wait()
		if s := tr.first(); s.State != running || s.Mailbox != 0 || s.BusyFor != 0 {
			t.Errorf("after the message: %+v", s)
		}
	})
}

func TestPanicIsListedBeforeAndAfterTheRestart(t *testing.T) {
	t.Parallel()
	withTree(t, func(t *testing.T, tr *tree) {
		t.Helper()
		pid, at := tr.spawn(Name{Channel, 0, "a"}), time.Now().Add(time.Minute)
		tr.send(pid, func() { panic(strings.Repeat("ü", 1000)) }, nothing)
		tr.SetRestart(pid, at)
		want := &ActorPanic{Text: strings.Repeat("ü", maxPanicText), At: time.Now().UTC()}
		if s := tr.first(); s.State != restarting || s.Mailbox != 1 || s.Restarts != 0 || !s.RestartAt.Equal(at) || !reflect.DeepEqual(s.LastPanic, want) {
			t.Errorf("before the restart: %+v", s)
		}
		tr.restart(pid)
		if s := tr.first(); s.State != running || s.Mailbox != 0 || s.Restarts != 1 || !s.RestartAt.IsZero() || !reflect.DeepEqual(s.LastPanic, want) {
			t.Errorf("after the restart: %+v", s)
		}
		if n := tr.restarted.Load(); n != 1 {
			t.Errorf("%d restarts were reported, want 1", n)
		}
	})
}

func TestOnlyAShardInheritsFailures(t *testing.T) {
	t.Parallel()
	withTree(t, func(t *testing.T, tr *tree) {
		t.Helper()
		for name, want := range map[Name]uint64{{Shard, 1, ""}: 1, {Channel, 1, "a"}: 0} {
			pid := tr.spawn(name)
			tr.send(pid, crash)
			tr.restart(pid)
			tr.send(pid, crash)
			tr.stop(pid) // while it waits for a restart
			tr.SetRestart(pid, time.Now())
			if list := tr.list(ActorQuery{}); list.Total != 0 {
				t.Errorf("a stopped %s is listed: %+v", name.Kind, list)
			}
			pid = tr.spawn(name)
			if s := tr.first(); s.State != running || s.Restarts != want || (s.LastPanic != nil) != (want > 0) {
				t.Errorf("the next %s: %+v", name.Kind, s)
			}
			tr.stop(pid)
		}
	})
}

func TestListIsSortedFilteredAndBounded(t *testing.T) {
	t.Parallel()
	withTree(t, func(t *testing.T, tr *tree) {
		t.Helper()
		tr.spawn(Name{Kind: Host})
		for i := range 600 {
			tr.spawn(Name{Channel, 1, fmt.Sprintf("c%03d", i)})
		}
		for id, calls := range map[string]Calls{
			"suspended": {Breaker: "closed", Suspended: true},
			"open":      {Breaker: "open"},
			"retrying":  {Breaker: "closed", NextAttempt: time.Now().Add(time.Hour)},
			"paused":    {Breaker: "open", Paused: true},
			"recovered": {Breaker: "closed", NextAttempt: time.Now()},
		} {
			tr.SetCalls(tr.spawn(Name{Integration, 0, id}), calls)
		}
		restarted, release := tr.spawn(Name{Channel, 0, "restarted"}), make(chan struct{})
		defer close(release)
		tr.send(restarted, crash)
		tr.restart(restarted)
		tr.send(tr.spawn(Name{Channel, 0, "restarting"}), crash)
		tr.send(tr.spawn(Name{Channel, 0, "stuck"}), func() { <-release })
		tr.send(tr.spawn(Name{Channel, 0, "stuck-with-mail"}), func() { <-release }, nothing)
		<-time.After(stuckAfter)

		list := tr.list(ActorQuery{Limit: 11})
		want := []string{"stuck-with-mail", "stuck", "restarting", "suspended", "open", "retrying", "paused", "restarted", "", "recovered", "c000"}
		totals := []ActorTotal{{"n1", Host, 1, 0, 0, 0}, {"n1", Integration, 5, 3, 0, 0}, {"n1", Channel, 604, 3, 1, 1}}
		if got := idsOf(list); !slices.Equal(got, want) || list.Total != 610 || !slices.Equal(list.Totals, totals) {
			t.Errorf("got %q of %d, totals %v; want %q of 610, totals %v", got, list.Total, list.Totals, want, totals)
		}
		for _, c := range []struct {
			query         ActorQuery
			listed, total int
		}{
			{ActorQuery{}, defaultListed, 610},
			{ActorQuery{Limit: 10000}, maxListed, 610},
			{ActorQuery{Shard: new(0)}, 9, 9}, // the host belongs to no shard
			{ActorQuery{Kind: Integration}, 5, 5},
			{ActorQuery{ID: "start"}, 2, 2},
			{ActorQuery{Shard: new(1), Kind: Integration}, 0, 0},
		} {
			if list := tr.list(c.query); len(list.Items) != c.listed || list.Total != c.total {
				t.Errorf("%+v: %d of %d, want %d of %d", c.query, len(list.Items), list.Total, c.listed, c.total)
			}
		}
	})
}

func TestMergeKeepsTheWorstOfAllNodes(t *testing.T) {
	t.Parallel()
	list := Merge(ActorQuery{Limit: 2},
		ActorList{Items: []ActorStatus{{ID: "a", State: backoff}, {ID: "b", State: running}}, Total: 7},
		ActorList{Missing: []MissingNode{{Node: "n3"}}},
		ActorList{Items: []ActorStatus{{ID: "c", State: stuck}}, Total: 1},
	)
	if !slices.Equal(idsOf(list), []string{"c", "a"}) || list.Total != 8 || len(list.Missing) != 1 {
		t.Errorf("got %+v", list)
	}
}

func TestLargestListFitsInAResponse(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, 6, 12, 1, 2, 3, 123456789, time.UTC)
	largest := ActorStatus{
		Node: strings.Repeat("n", 64), Shard: new(255), Kind: Integration, ID: strings.Repeat("i", 256), State: restarting,
		Mailbox: 1 << 30, BusyFor: 1 << 62, Breaker: "half-open", NextAttempt: at, Restarts: 1 << 63, RestartAt: at,
		LastPanic: &ActorPanic{Text: strings.Repeat("<", maxPanicText), At: at}, // JSON needs six bytes for each
	}
	body, err := json.Marshal(ActorList{Items: slices.Repeat([]ActorStatus{largest}, maxListed)})
	if err != nil || len(body) > peers.MaxBody-4096 {
		t.Errorf("%d bytes, error %v; the limit is %d, less room for the totals", len(body), err, peers.MaxBody)
	}
}
