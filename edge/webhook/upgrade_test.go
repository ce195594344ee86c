package webhook_test

import (
	"context"
	"encoding/json"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/upgrade"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/webhook"
)

// upgradingSignals refuses the first signal.
type upgradingSignals struct{ calls atomic.Int32 }

func (u *upgradingSignals) HandleSignal(context.Context, string, *adapter.Signal) error {
	if u.calls.Add(1) == 1 {
		return &upgrade.UnfinishedError{Feature: "storing a reply", Nodes: []string{"elm"}}
	}
	return nil
}

func TestReplyIsResentAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	signals := &upgradingSignals{}
	n := start(t, func(c *webhook.Config) { c.Signals = signals })
	n.connect(t, event.Integration{
		ID: "mail", Vendor: "email", Channel: "inbox:mail",
		Settings: json.RawMessage(`{"host":"mail.test","from":"a@planner.test","to":"b@florist.test"}`),
	}, event.Secrets{"webhook_password": {event.SecretOf(mailPassword)}})
	post := func() answer {
		return n.postMail(t, mailPath, mailPassword, "message/rfc822", "From: b@florist.test\r\nMessage-ID: <7@florist.test>\r\n\r\nThe van has broken down.\r\n")
	}
	if a := post(); a.status != http.StatusServiceUnavailable || a.code(t) != problem.UpgradeUnfinished {
		t.Errorf("during the upgrade: %+v", a)
	}
	if a := post(); a.status >= http.StatusMultipleChoices || signals.calls.Load() != 2 {
		t.Errorf("afterwards: %+v, with %d calls", a, signals.calls.Load())
	}
}
