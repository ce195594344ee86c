package live_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
)

func TestLateFailureReplacesAnotherNodesSuccess(t *testing.T) {
	t.Parallel()
	now := time.Now()
	cfg := live.Config{Now: func() time.Time { return now }}
	sender, receiver := live.NewBook(cfg), live.NewBook(cfg)
	delivered, dead := &event.Result{Outcome: event.Delivered}, &event.Result{Outcome: event.Dead}
	for range 3 {
		sender.Ended(&event.DeliveryRecord{Vendor: "sms", Result: delivered})
	}
	for _, r := range []event.DeliveryRecord{
		{Replay: 1, LateFailure: 1}, // only this one counts
		{Replay: 3, LateFailure: 2},
		{Replay: 1},
		{Replay: 1, LateFailure: 1, Channel: event.RemindersChannel + "c1"},
		{Integration: event.LoadRunPrefix + "0a1b2c3d-sms"},
	} {
		r.Vendor, r.Result = "sms", dead
		receiver.Ended(&r)
	}
	q := live.Query{By: model.ByVendor, Last: 60, Series: true}
	sum := sender.Report(q)
	if err := sum.Add(receiver.Report(q)); err != nil {
		t.Fatal(err)
	}
	for _, b := range sum.Burn(now, live.SuddenPair())[0].Burn {
		if b.Short.Total != 3 || b.Short.Bad != 1 {
			t.Errorf("%s: %+v, want 1 bad of 3", b.Objective, b.Short)
		}
	}
}
