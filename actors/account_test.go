package actors_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// smsAccount is the planner's SMS account, with a fake provider.
type smsAccount struct {
	n        *node
	url      string
	sent     atomic.Int64
	last     atomic.Pointer[string] // the last text
	lastTo   atomic.Pointer[string] // its recipient
	failures atomic.Int64           // number of calls that still fail
	events   int
}

func newSMSAccount(t *testing.T, n *node) *smsAccount {
	t.Helper()
	a := &smsAccount{n: n}
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost { // not a health probe
			if a.failures.Add(-1) >= 0 {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			a.last.Store(new(r.PostFormValue("Body")))
			a.lastTo.Store(new(r.PostFormValue("To")))
			a.sent.Add(1)
		}
		_, _ = w.Write([]byte(`{"sid":"SM1","status":"queued"}`))
	}))
	t.Cleanup(provider.Close)
	a.url = provider.URL
	a.store(func(*event.Integration) {})
	if err := n.registry.SetSecrets(t.Context(), "texts", map[string]event.Secret{"auth_token": event.SecretOf("token")}); err != nil {
		t.Fatal(err)
	}
	return a
}

func (a *smsAccount) put(in event.Integration) {
	a.n.t.Helper()
	if _, err := a.n.registry.Put(a.n.t.Context(), in); err != nil {
		a.n.t.Fatal(err)
	}
}

// store stores the account with the given change.
func (a *smsAccount) store(change func(*event.Integration)) {
	a.n.t.Helper()
	in := event.Integration{ID: "texts", Vendor: "sms", Settings: fmt.Appendf(nil,
		`{"account_sid":"AC%032d","from":"+15550000001","to":"+15550000002","base_url":%q}`, 0, a.url)}
	change(&in)
	a.put(in)
}

// share adds an owner's integration that uses the account, and maps the channel news:{id} to it.
func (a *smsAccount) share(id, couple string, digest *event.Digest) event.Integration {
	a.n.t.Helper()
	in := event.Integration{ID: id, Vendor: "sms", Account: "texts", Owner: map[string]string{"coupleId": couple}, Settings: []byte(`{"to":"+15550000003"}`)}
	a.put(in)
	a.route(id, digest)
	return in
}

func (a *smsAccount) route(id string, digest *event.Digest) {
	a.n.t.Helper()
	m := event.Mapping{ID: id, Pattern: "news:" + id, Targets: []event.Target{{Integration: id, Digest: digest}}}
	if _, err := a.n.registry.PutMapping(a.n.t.Context(), m); err != nil {
		a.n.t.Fatal(err)
	}
}

func (a *smsAccount) publish(id string, types ...string) {
	a.n.t.Helper()
	for _, eventType := range types {
		a.events++
		now := a.n.now().UTC()
		_, err := a.n.journal.Append(a.n.t.Context(), &event.Event{
			V: event.Version, ID: fmt.Sprint("e", a.events), Channel: "news:" + id, Type: eventType, Source: "api",
			Payload: []byte(`{"venue":"Boathouse"}`), OccurredAt: now, AcceptedAt: now,
		})
		if err != nil {
			a.n.t.Fatal(err)
		}
	}
}

func (a *smsAccount) awaitSent(count int64) {
	a.n.t.Helper()
	testkit.EventuallyEqual(a.n.t, "the number of messages sent", count, a.sent.Load)
}

// atNoon returns a clock that starts at the next noon UTC, so that no day or hour ends during a test, and a
// function that advances it.
func atNoon() (now func() time.Time, advance func(time.Duration)) {
	var ahead atomic.Int64
	ahead.Store(int64(time.Until(time.Now().Truncate(24 * time.Hour).Add(36 * time.Hour))))
	return func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }, func(d time.Duration) { ahead.Add(int64(d)) }
}

func messagesPerDay(n int) func(*actors.Config) {
	return func(c *actors.Config) { c.Owners.MessagesPerDay = n }
}

func wantOwnerLimit(t *testing.T, n *node, id string, limit int) {
	t.Helper()
	_, err := n.Test(t.Context(), id, "")
	if got, ok := errors.AsType[*event.OwnerLimitError](err); !ok || got.Limit != limit {
		t.Errorf("test of %s: %v, want an owner limit of %d", id, err, limit)
	}
}

func wantTestReason(t *testing.T, n *node, id, reason string) {
	t.Helper()
	if got, err := n.Test(t.Context(), id, ""); err != nil || got.Reason != reason {
		t.Errorf("test of %s: %+v, %v; want reason %q", id, got, err, reason)
	}
}

const ordinaryNews = event.TypeTimelineUpdated

func TestMessageBudget(t *testing.T) {
	t.Parallel()
	now, advance := atNoon()
	n := startAs(t, node{now: now}, messagesPerDay(3))
	a := newSMSAccount(t, n)
	a.share("hers", "cpl_lena", nil)
	a.share("his", "cpl_lena", nil)
	a.share("other", "cpl_omar", nil)

	a.failures.Store(2) // retries are free
	a.publish("hers", ordinaryNews, ordinaryNews)
	a.awaitSent(2)
	wantTestReason(t, n, "his", "")
	n.restart(messagesPerDay(3))
	wantOwnerLimit(t, n, "hers", 3)
	a.publish("his", event.TypeGuestCountChanged, event.TypeWeddingDateChanged, event.TypeBookingCancelled, event.TypeWeddingCancelled)
	a.publish("other", ordinaryNews)
	a.awaitSent(7)
	letters := n.letters(1)
	if l := letters[0].Letter; len(letters) != 1 || l.Reason != event.ReasonBudget || l.Event.Type != event.TypeGuestCountChanged {
		t.Fatalf("dead letters: %+v", letters)
	}

	seen, err := n.journal.KV(t.Context(), "seen")
	if err != nil {
		t.Fatal(err)
	}
	stored, err := seen.List(t.Context(), "budget.*")
	if err != nil || len(stored) != 2 {
		t.Errorf("%d budgets are stored, want 2; error %v", len(stored), err)
	}
	for _, v := range stored {
		if strings.Contains(v.Key+string(v.Data), "cpl_") {
			t.Errorf("%s names a couple: %s", v.Key, v.Data)
		}
	}

	advance(13 * time.Hour)
	if _, err := n.Replay(t.Context(), letters[0].Seq); err != nil {
		t.Fatal(err)
	}
	a.awaitSent(8)
}

func TestBudgetChargesPendingDeliveryOnceAcrossRestart(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	now, _ := atNoon()
	n := startAs(t, node{now: now}, messagesPerDay(1))
	a := newSMSAccount(t, n)
	a.share("hers", "cpl_lena", nil)
	a.failures.Store(1 << 30)
	a.publish("hers", ordinaryNews)
	n.health("hers", func(h event.Health) bool { return h.LastError != "" })
	n.shut()
	a.failures.Store(0)
	n.boot(messagesPerDay(1))
	a.awaitSent(1)
}

func TestBudgetSparesDigestWithCancellation(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	clock := &wall{} // frozen, so that both events fall into one window
	clock.set(t, "2027-06-13T12:00:00Z")
	n := startAs(t, node{wall: clock}, messagesPerDay(1))
	a := newSMSAccount(t, n)
	a.share("hers", "cpl_lena", every(time.Second))
	wantTestReason(t, n, "hers", "")
	a.publish("hers", event.TypeWeddingCancelled, ordinaryNews)
	n.stored(t, 2)
	clock.set(t, "2027-06-13T12:00:01Z")
	a.awaitSent(2)
}

func TestTestsPerHour(t *testing.T) {
	t.Parallel()
	now, advance := atNoon()
	n := startAs(t, node{now: now})
	a := newSMSAccount(t, n)
	a.share("hers", "cpl_lena", nil)
	for range 10 {
		wantTestReason(t, n, "hers", "")
	}
	wantOwnerLimit(t, n, "hers", 10)
	a.publish("hers", ordinaryNews)
	a.awaitSent(11)
	advance(time.Hour)
	wantTestReason(t, n, "hers", "")
}

func TestStoppedAccountStopsItsUsers(t *testing.T) {
	t.Parallel()
	n := start(t)
	a := newSMSAccount(t, n)
	hers := a.share("hers", "cpl_lena", nil)
	stopped := func(state string) {
		t.Helper()
		before := a.sent.Load()
		says := func(h event.Health) bool {
			return h.State == event.Paused && strings.Contains(h.Reason, "texts is "+state) && !strings.Contains(h.Reason, "unpaid")
		}
		testkit.Eventually(t, "the list of healths to name the account", func() (event.Health, bool) {
			h := n.Healths(t.Context())[0]
			return h, says(h)
		})
		a.publish("hers", ordinaryNews)
		n.health("hers", func(h event.Health) bool { return says(h) && h.InLine() == 1 })
		wantTestReason(t, n, "hers", "account_stopped")
		if got := a.sent.Load() - before; got != 0 {
			t.Errorf("%d messages were sent through the %s account", got, state)
		}
	}
	if err := n.registry.Pause(t.Context(), "texts", event.Pause{Reason: "unpaid bill", By: "admin:x"}); err != nil {
		t.Fatal(err)
	}
	stopped("paused")
	if err := n.registry.Resume(t.Context(), "texts"); err != nil {
		t.Fatal(err)
	}
	a.awaitSent(1)
	n.emptied()

	a.store(func(in *event.Integration) { in.Disabled = true })
	stopped("disabled")
	a.store(func(*event.Integration) {})
	a.awaitSent(2)

	hers.Disabled = true
	a.put(hers)
	wantTestReason(t, n, "hers", event.ReasonDisabled)
}

// exhaustAccountRate checks that four integrations, one of them the account itself, share a burst of two calls.
func exhaustAccountRate(t *testing.T, a *smsAccount, nodes ...*node) {
	t.Helper()
	a.store(func(in *event.Integration) { in.Limits = event.Limits{PerSecond: 0.0001, Burst: 2} })
	ids := []string{"a", "b", "c", "texts"}
	for _, id := range ids[:3] {
		a.share(id, "cpl_"+id, nil)
	}
	a.route("texts", nil)
	for _, n := range nodes {
		testkit.Eventually(t, "the configuration to load", func() (string, bool) {
			entry, ok := n.registry.Lookup("texts")
			return n.name, ok && entry.SecretsRevision > 0 && len(n.registry.Mappings()) == len(ids)
		})
	}
	for _, id := range ids {
		a.publish(id, ordinaryNews)
	}
	testkit.EventuallyEqual(t, "integrations that wait for the account", 2, func() (waiting int) {
		for _, h := range a.n.Healths(t.Context()) {
			if h.State == event.Degraded && strings.Contains(h.Reason, "rate limit of the shared account texts") {
				waiting++
			}
		}
		return waiting
	})
	a.awaitSent(2)
	for _, n := range nodes {
		wantTestReason(t, n, "a", "account_rate_limit")
	}
	a.store(func(in *event.Integration) { in.Limits = event.Limits{PerSecond: 50} })
	a.awaitSent(4)
}

func TestAccountRateIsShared(t *testing.T) {
	t.Parallel()
	n := start(t)
	exhaustAccountRate(t, newSMSAccount(t, n), n)
}

func TestClusterSharesAccountRateAndBudget(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1", "n2")
	x := &exchange{handlers: map[string]peers.Handler{}, cut: map[string]bool{}}
	now, _ := atNoon()
	join := func(name string) *node {
		return c.join(name, messagesPerDay(2), func(cfg *actors.Config) { cfg.Peers, cfg.Now = end{x, name}, now })
	}
	first, second := join("n1"), join("n2")
	first.now = now
	exhaustAccountRate(t, newSMSAccount(t, first), first, second)
	wantTestReason(t, first, "a", "")
	wantOwnerLimit(t, second, "a", 2)
}
