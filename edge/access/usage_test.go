package access_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// hand is a clock that the test advances.
type hand struct{ at atomic.Int64 }

func (h *hand) now() time.Time { return time.Unix(h.at.Load(), 0) }

func newHand() *hand {
	h := &hand{}
	h.at.Store(time.Date(2027, 1, 1, 12, 0, 7, 0, time.UTC).Unix())
	return h
}

// All nodes know a key's last use to the minute, at the cost of one write per minute.
func TestLastUseIsRecordedOncePerMinute(t *testing.T) {
	t.Parallel()
	l, h := openLog(t), newHand()
	one, two := open(t, l, h.now), open(t, l.Bucket, h.now)
	by := access.Everybody("x")
	all := []access.Scope{access.Admin}
	k, text, err := one.Create(t.Context(), by, access.Key{Name: "a", Scopes: all, LastUsedAt: h.now()})
	must(t, err)
	ended, expired, err := one.Create(t.Context(), by, access.Key{Name: "b", Scopes: all, ExpiresAt: h.now().Add(time.Second)})
	must(t, err)
	usedAt := func(r *access.Keyring, id string) time.Time {
		t.Helper()
		shown, err := r.Key(by, id)
		must(t, err)
		return shown.LastUsedAt
	}
	testkit.EventuallyEqual(t, "the other node to know both keys", 2, func() int { return len(two.Keys(by)) })
	if !k.LastUsedAt.IsZero() || !usedAt(one, k.ID).IsZero() {
		t.Errorf("used before it was: %v", k.LastUsedAt)
	}
	before := l.puts.Load()
	for range 1000 {
		_, err := one.Find(text.Reveal())
		must(t, err)
	}
	first := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	testkit.EventuallyEqual(t, "the other node to know the use", first, func() time.Time { return usedAt(two, k.ID) })
	if got := one.Keys(by); !usedAt(one, k.ID).Equal(first) || len(got) != 2 {
		t.Errorf("used at %v, listed %+v", usedAt(one, k.ID), got)
	}
	if _, err := two.Find(text.Reveal()); err != nil { // this node knows that the use is already recorded
		t.Error(err)
	}
	h.at.Add(60)
	for range 1000 {
		_, err := one.Find(text.Reveal())
		must(t, err)
	}
	testkit.EventuallyEqual(t, "the other node to know the next use", first.Add(time.Minute), func() time.Time { return usedAt(two, k.ID) })
	if n := l.puts.Load() - before; n != 2 {
		t.Errorf("%d writes in two minutes", n)
	}
	for _, wrong := range []string{expired.Reveal(), text.Reveal() + "x", adminText} {
		_, _ = one.Find(wrong)
	}
	three := open(t, l, h.now)
	if !usedAt(three, k.ID).Equal(first.Add(time.Minute)) || !usedAt(three, ended.ID).IsZero() {
		t.Errorf("after a restart %v, and of the expired one %v", usedAt(three, k.ID), usedAt(three, ended.ID))
	}
	_, err = one.Revoke(t.Context(), by, k.ID)
	must(t, err)
	if _, err := l.Get(t.Context(), "key."+k.ID+".used"); !errors.Is(err, journal.ErrNotFound) {
		t.Errorf("of a revoked key there is left: %v", err)
	}
}

// A slow or failing log never delays a request.
func TestUseDoesNotWaitForTheLog(t *testing.T) {
	t.Parallel()
	l, h := openLog(t), newHand()
	goOn, tried := make(chan struct{}), make(chan struct{}, 1000)
	l.put = func() error {
		tried <- struct{}{}
		<-goOn
		return errors.New("the log is away")
	}
	reg := prometheus.NewRegistry()
	r, err := access.Open(t.Context(), access.Config{Bucket: l, Logger: zerolog.Nop(), Now: h.now, Metrics: reg})
	must(t, err)
	t.Cleanup(r.Close)
	by := access.Everybody("x")
	for i := range 260 {
		_, text, err := r.Create(t.Context(), by, access.Key{Name: fmt.Sprint("k", i), Scopes: []access.Scope{access.Admin}})
		must(t, err)
		_, err = r.Find(text.Reveal())
		must(t, err)
		if i == 0 {
			<-tried // the first use has left the queue
		}
	}
	for _, k := range r.Keys(by) {
		if k.LastUsedAt.IsZero() {
			t.Errorf("%s was not used", k.Name)
		}
	}
	if _, err := r.Revoke(t.Context(), by, r.Keys(by)[0].ID); err != nil { // its queued use is then not recorded
		t.Error(err)
	}
	if n := unnoted(t, reg); n < 1 || n > 3 { // one is being written and 256 are queued
		t.Errorf("%v uses were not noted", n)
	}
	close(goOn)
	testkit.Eventually(t, "the queued uses to be dropped", func() (float64, bool) { n := unnoted(t, reg); return n, n > 250 })
}

func unnoted(t *testing.T, reg *prometheus.Registry) float64 {
	t.Helper()
	families, err := reg.Gather()
	must(t, err)
	return families[0].GetMetric()[0].GetCounter().GetValue()
}

// Unreadable last-used records are ignored, and readable ones are applied.
func TestUnreadableUses(t *testing.T) {
	t.Parallel()
	l, h := openLog(t), newHand()
	r := open(t, l, h.now)
	by := access.Everybody("x")
	k, _, err := r.Create(t.Context(), by, access.Key{Name: "a", Scopes: []access.Scope{access.Admin}})
	must(t, err)
	for _, data := range []string{`{`, `{"v":9,"at":"2030-01-01T00:00:00Z"}`, `{"v":1,"at":"2020-01-01T00:00:00Z"}`} {
		for _, key := range []string{"key." + k.ID + ".used", "key.nobody.used"} {
			_, err := l.Put(t.Context(), key, []byte(data))
			must(t, err)
		}
	}
	testkit.EventuallyEqual(t, "the year of the readable record", 2020, func() int {
		shown, err := r.Key(by, k.ID)
		must(t, err)
		return shown.LastUsedAt.Year()
	})
	if n := len(r.Keys(by)); n != 1 {
		t.Errorf("%d keys", n)
	}
}
