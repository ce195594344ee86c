package journal_test

import (
	"errors"
	"reflect"
	"sync"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// dropRemoval leaves a meta leader waiting for a removal that it never proposed. A joining node causes that state
// too rarely for a test.
func dropRemoval(leader *server.Server) {
	fieldOf := func(pointer reflect.Value, name string) reflect.Value {
		field := pointer.Elem().FieldByName(name)
		return reflect.NewAt(field.Type(), field.Addr().UnsafePointer())
	}
	js := fieldOf(reflect.ValueOf(leader), "js").MethodByName("Load").Call(nil)[0]
	mu := fieldOf(js, "mu").Interface().(sync.Locker)
	mu.Lock()
	defer mu.Unlock()
	awaited := fieldOf(fieldOf(js, "cluster").Elem(), "peerRemoveReply").Elem()
	awaited.Set(reflect.MakeMap(awaited.Type()))
}

func TestClusterRemovesANodeAfterADroppedRemoval(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	closeJournal(t, n.nodes[2])
	leader := testkit.Eventually(t, "a meta leader", func() (int, bool) {
		if n.nodes[0].Server().JetStreamIsLeader() {
			return 0, true
		}
		return 1, n.nodes[1].Server().JetStreamIsLeader()
	})
	dropRemoval(n.nodes[leader].Server())

	awaitSuccess(t, "RemovePeer", func() error { return n.nodes[0].RemovePeer(t.Context(), "n3") })
	if err := n.nodes[0].RemovePeer(t.Context(), "n9"); !errors.Is(err, journal.ErrNotFound) {
		t.Errorf("removing an unknown node: %v, want ErrNotFound", err)
	}
}
