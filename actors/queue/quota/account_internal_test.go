package quota

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

func TestOutdatedSenderReservesAtTheNewestRate(t *testing.T) {
	t.Parallel()
	account := func(revision uint64, perSecond float64) *event.Integration {
		return &event.Integration{Revision: revision, Limits: event.Limits{PerSecond: perSecond, Burst: 1}}
	}
	for name, c := range map[string]struct {
		former, newest *event.Integration
		want           time.Duration
	}{
		"raised":  {account(1, 0.001), account(2, 10), 300 * time.Millisecond},
		"lowered": {account(1, 10), account(2, 1), 2100 * time.Millisecond},
	} {
		var rate accountRate
		rate.reserve(c.former, morning)
		rate.reserve(c.newest, morning)
		rate.reserve(c.former, morning)
		if got := rate.reserve(c.newest, morning); got != c.want {
			t.Errorf("%s: the fourth call waits %v, want %v", name, got, c.want)
		}
	}
}
