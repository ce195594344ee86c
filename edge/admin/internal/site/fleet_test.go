package site_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/admin/internal/site"
)

func TestBadgesReuseOnlyALargeFleet(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for _, c := range []struct {
		members int
		age     time.Duration
		want    bool
	}{{0, 0, false}, {2_000, site.LiveEvery, false}, {20_000, 9 * time.Second, true}, {20_000, 10 * time.Second, false}} {
		f := &site.Fleet{Members: make([]site.Member, c.members), Made: now.Add(-c.age)}
		if got := f.ServesBadges(now); got != c.want {
			t.Errorf("%d members after %s: got %t, want %t", c.members, c.age, got, c.want)
		}
	}
	if (*site.Fleet)(nil).ServesBadges(now) {
		t.Error("a missing snapshot serves the badges")
	}
}
