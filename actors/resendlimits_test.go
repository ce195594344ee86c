package actors_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// bookWeddings gives a supplier some weddings in a month.
func (n *node) bookWeddings(id string, count int) {
	n.t.Helper()
	day := time.Now().AddDate(0, 1, 0).Format(time.RFC3339)
	for i := range count {
		n.append(id, "l", fmt.Sprint(id, i), fmt.Sprintf(`{"coupleId":"%s%d","ceremonyTime":%q}`, id, i, day))
	}
}

func TestResendStopsAtTheOwnersShare(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Variant(t)
	n, s := startSmall(t, smallPart), newSink(t)
	n.connect("studio", s, pausedByAdmin)
	const weddings = 90
	n.bookWeddings("studio", weddings)
	n.awaitParked("studio", weddings)
	n.connect("band", s)
	var err error
	queued := weddings
	for i := 0; i < 10 && err == nil; i++ {
		run := resend.Run{Integration: "studio"}
		err = n.Resend(t.Context(), &run)
		queued += run.Weddings
		n.awaitParked("studio", uint64(queued))
	}
	if limit, ok := errors.AsType[*event.OwnerLimitError](err); !ok || limit.Setting != "owners.queuePercent" {
		t.Fatalf("after %d deliveries, the run returned %v, want the limit", queued, err)
	}
	if letters := n.letters(0); len(letters) != 0 {
		t.Errorf("%d deliveries are dead letters", len(letters))
	}
	if err := n.Resend(t.Context(), &resend.Run{Integration: "band"}); err != nil {
		t.Errorf("another owner's run returned %v", err)
	}
}

func TestResendIsLimitedPerHour(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	now := time.Now()
	n, s := startSmall(t, smallPart, func(c *actors.Config) { c.Now = func() time.Time { return now } }), newSink(t)
	n.connect("studio", s)
	n.connect("band", s)
	for i := range 300 {
		if err := n.Resend(t.Context(), &resend.Run{Integration: "studio"}); err != nil {
			t.Fatalf("part %d: %v", i, err)
		}
	}
	err := n.Resend(t.Context(), &resend.Run{Integration: "studio"})
	if limit, ok := errors.AsType[*event.OwnerLimitError](err); !ok || !strings.Contains(limit.Setting, "per hour") {
		t.Errorf("a further part returned %v, want the limit", err)
	}
	for _, run := range []resend.Run{{Integration: "band"}, {Integration: "studio", DryRun: true}} {
		if err := n.Resend(t.Context(), &run); err != nil {
			t.Errorf("%+v: %v", run, err)
		}
	}
}
