package actors_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestURLFromAWebhookPassesTheGuard(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	mock := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { calls.Add(1) }))
	defer mock.Close()
	strict := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard(nil)})
	defer strict.Close()
	signal := &contract.Signal{Kind: contract.SignalCall, Call: &event.Call{HTTP: &event.HTTPCall{Method: http.MethodGet, URL: mock.URL}}}

	n := start(t, func(c *actors.Config) { c.Caller = strict })
	n.whatsapp(func(*event.Integration, map[string]any) {})
	if err := n.HandleSignal(t.Context(), "wa", signal); err == nil || calls.Load() > 0 {
		t.Errorf("a private address got %d calls: %v", calls.Load(), err)
	}
	n.restart()
	if err := n.HandleSignal(t.Context(), "wa", signal); err != nil || calls.Load() != 1 {
		t.Errorf("an allowed address got %d calls: %v", calls.Load(), err)
	}
}

func TestOptOutOutlivesARestartAndLetsCodesPass(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim, err := vendors.StartSMS(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("texts", sim, func(_ *event.Integration, settings map[string]any) { settings["to"] = "+33612345678" })
	for _, reason := range []string{"opted_out", "bounced"} { // a bounce does not replace the opt-out
		if err := n.Weddings().Suppressions().Add(t.Context(), suppression.Address{Kind: "sms", To: "0033 6 12 34 56 78"}, reason); err != nil {
			t.Fatal(err)
		}
	}
	n.restart()
	n.announce(news{payload: `"coupleId":"lena4","venue":"Barn"`})
	if reason := n.letters(1)[0].Letter.Reason; reason != "opted_out" || sim.Counts().Calls > 0 {
		t.Errorf("%d calls, reason %s", sim.Counts().Calls, reason)
	}
	n.announce(news{kind: event.TypeAddressCode, payload: `"code":"123456"`})
	n.results(2)
	if sim.Counts().Taken != 1 {
		t.Errorf("the code: %+v", sim.Counts())
	}
}

func TestAnOwnersMarksAreBounded(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	n.whatsapp(func(in *event.Integration, _ map[string]any) { in.Owner = map[string]string{"supplierId": "7"} })
	for i := range 210 {
		if err := n.HandleSignal(t.Context(), "wa", &contract.Signal{Kind: contract.SignalOptOut, Address: fmt.Sprint("+33612345", 100+i)}); err != nil {
			t.Fatal(err)
		}
	}
	config, err := n.journal.KV(t.Context(), "config")
	if err != nil {
		t.Fatal(err)
	}
	var marks map[string]any
	stored, err := config.List(t.Context(), "unreachable.*")
	if err != nil || len(stored) != 1 || json.Unmarshal(stored[0].Data, &marks) != nil || len(marks) != 200 {
		t.Errorf("%d records with %d marks: %v", len(stored), len(marks), err)
	}
}
