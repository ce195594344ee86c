package quota_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// budgets is a log on which an owner has 320 messages a day, in batches of ten.
type budgets struct {
	*deps.Common
	t    *testing.T
	now  time.Time
	last int // the number of the last delivery
}

func newBudgets(t *testing.T) *budgets {
	t.Helper()
	log, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close(context.Background()) })
	key, err1 := registry.GenerateKey()
	sealer, err2 := registry.NewSealer(key)
	config, err3 := log.KV(t.Context(), "config")
	secrets, err4 := log.KV(t.Context(), "secrets")
	reg, err := registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: config, Secrets: secrets}, Sealer: sealer})
	if err := errors.Join(err, err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(reg.Close)
	b := &budgets{t: t, now: time.Date(2027, 6, 12, 12, 0, 0, 0, time.UTC)}
	b.Common = &deps.Common{Journal: log.Log, Registry: reg, Now: func() time.Time { return b.now }}
	return b
}

func (b *budgets) node() *quota.Accounts {
	return &quota.Accounts{Common: b.Common, MessagesPerDay: 320, Reached: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "reached"}, []string{"setting"})}
}

// send charges some deliveries, each with a retry, and checks how many are allowed.
func (b *budgets) send(node *quota.Accounts, count, want int) {
	b.t.Helper()
	allowed := 0
	for range count {
		b.last++
		charge := func() error {
			return node.ChargeDelivery(b.t.Context(), "supplierId=7", &event.Delivery{ID: fmt.Sprint(b.last)})
		}
		err := errors.Join(charge(), charge())
		if err == nil {
			allowed++
		} else if !errors.As(err, new(*event.OwnerLimitError)) {
			b.t.Fatal(err)
		}
	}
	if allowed != want {
		b.t.Fatalf("%d of %d messages were allowed, want %d", allowed, count, want)
	}
}

func TestChargesShareWrites(t *testing.T) {
	t.Parallel()
	b := newBudgets(t)
	b.send(b.node(), 32, 32)
	stored, err := b.Seen().List(t.Context(), "budget.*")
	if err != nil || len(stored) != 1 || stored[0].Revision != 2 {
		t.Errorf("stored %+v, %v; want two writes", stored, err)
	}
}

func TestBudgetIsExactOnOneNode(t *testing.T) {
	t.Parallel()
	b := newBudgets(t)
	node := b.node()
	b.send(node, 7, 7)
	node.Flush(t.Context())
	node = b.node()
	b.send(node, 320, 313)
	b.send(b.node(), 1, 0) // after a crash

	b.now = b.now.AddDate(0, 0, 1)
	b.send(node, 5, 5)
	b.now = b.now.AddDate(0, 0, 1)
	b.send(node, 325, 320)
}

func TestAnotherNodeExceedsABudgetByOneBatch(t *testing.T) {
	t.Parallel()
	b := newBudgets(t)
	quiet, busy := b.node(), b.node()
	b.send(quiet, 1, 1)
	b.send(busy, 325, 320)
	b.send(quiet, 30, 9)
}
