package actors_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestHangingOwnerHoldsOnlyItsShareOfSlots(t *testing.T) {
	t.Parallel()
	n, slow, quick := start(t, func(c *actors.Config) { c.MaxInFlight = 8 }), newSink(t), newSink(t)
	respond := make(chan struct{})
	slow.answers(func(receipt) int { <-respond; return http.StatusOK })
	const systems = 10
	for i := range systems {
		n.connect(fmt.Sprint("band", i), slow, func(in *event.Integration) { in.Owner["supplierId"] = "band" })
	}
	n.connect("baker", quick)
	n.publish("band", "x", 0, 1)
	testkit.Eventually(t, "the other systems to queue", func() (float64, bool) {
		delayed := n.counts("wedsync_owner_limits_total", "owners.callPercent")
		return delayed, delayed >= systems-2
	})
	n.publish("baker", "x", 0, 3)
	inOrder(t, quick.wait(t, 3))
	if got, err := n.Test(t.Context(), "baker", ""); err != nil || got.Verdict != "delivered" {
		t.Errorf("another owner's test: %+v, %v", got, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := n.Test(ctx, "band0", "")
	if limit, ok := errors.AsType[*event.OwnerLimitError](err); !ok || limit.Setting != "owners.callPercent" {
		t.Errorf("the hanging owner's test: %v, want the limit on calls", err)
	}
	close(respond)
	slow.wait(t, systems)
	testkit.EventuallyEqual(t, "all slots to be free", 0, n.InFlight)
}

func TestDefaultLimitsOnConcurrentCalls(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for name, c := range map[string]struct {
		edit func(*event.Integration)
		want int
	}{
		"a supplier's system":   {func(*event.Integration) {}, 20},
		"the product's backend": {func(in *event.Integration) { in.Owner, in.Everybody = nil, true }, 100},
		"a raised limit":        {func(in *event.Integration) { in.Limits.MaxInFlight = 110 }, 110},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, vendor, respond := start(t, func(c *actors.Config) { c.Timeout = time.Hour }), newSink(t), make(chan struct{})
			defer close(respond)
			vendor.answers(func(receipt) int { <-respond; return http.StatusOK })
			n.connect("band", vendor, c.edit)
			const lanes = 120
			for i := range lanes {
				n.publish("band", fmt.Sprint("x", i), 0, 1)
			}
			n.health("band", func(h event.Health) bool { return h.InFlight == c.want && h.Waiting == lanes-c.want })
		})
	}
}

func TestQuickVendorPassesTheBacklogsOfSlowOnes(t *testing.T) {
	t.Parallel()
	n, slow, quick := start(t, func(c *actors.Config) { c.MaxInFlight, c.Timeout = 1, time.Hour }), newSink(t), newSink(t)
	const bands = 3
	var calls atomic.Int64
	respond := make(chan struct{})
	slow.answers(func(receipt) int {
		if calls.Add(1) <= bands {
			<-time.After(1100 * time.Millisecond)
		} else {
			<-respond
		}
		return http.StatusOK
	})
	defer close(respond)
	n.connect("baker", quick)
	for i := range bands {
		n.connect(fmt.Sprint("band", i), slow)
	}
	for i := range bands {
		n.publish(fmt.Sprint("band", i), "x", 0, 3)
	}
	testkit.EventuallyEqual(t, "a band's second call", bands+1, calls.Load)
	n.publish("baker", "x", 0, 1)
	testkit.EventuallyEqual(t, "the baker and the other bands to queue", bands, func() float64 { return n.counts("wedsync_integrations_queued") })
	respond <- struct{}{}
	quick.wait(t, 1) // any other band would keep the slot
}

func TestSampleReportsFailingBodyExpression(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	in := event.Integration{ID: "hook", Vendor: "webhook", Category: event.PhotographyCRM, Settings: fmt.Appendf(nil, `{"url":%q,"body":"len(id)"}`, s.URL)}
	if _, err := n.registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	if err := n.registry.SetSecrets(t.Context(), "hook", map[string]event.Secret{"signing": event.SecretOf(whsec)}); err != nil {
		t.Fatal(err)
	}
	_, err := n.Test(t.Context(), "hook", "")
	if !errors.Is(err, contract.ErrUntestable) || !strings.Contains(err.Error(), "expression_failed: settings.body") {
		t.Errorf("got %v, want ErrUntestable with the reason", err)
	}
}
