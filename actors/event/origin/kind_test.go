package origin_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
)

func TestKindOf(t *testing.T) {
	t.Parallel()
	const (
		notice = `"channel":"wedsync:reminders:w1","vars":{"!unmapped":"true"},`
		turn   = notice + `"eventType":"wedding.update","unencoded":true,"contents":[{"wedding":"w1"}],`
	)
	for fields, want := range map[string]string{
		turn + `"kind":"removal","replay":1`: "removal",
		turn + `"kind":"update","body":{}`:   "update",

		// Earlier releases store no kind.
		`"channel":"supplier:dashboard:7"`:        "event",
		`"channel":"wedsync:reminders:w1"`:        "event",
		`"run":"correction"`:                      "correction",
		`"profile":"a.b"`:                         "profile",
		notice + `"eventType":"wedding.reminder"`: "reminder",
		notice + `"body":{}`:                      "removal",
		notice + `"body":{},"contents":[{}]`:      "update",
		turn + `"body":null`:                      "update",
		turn + `"body":{}`:                        "removal",
		turn + `"body":{},"replay":1`:             "update",
	} {
		var d event.Delivery
		if err := event.Decode([]byte("{"+fields+"}"), &d); err != nil || origin.KindOf(&d) != want {
			t.Errorf("%s: got %q (%v), want %q", fields, origin.KindOf(&d), err, want)
		}
	}
}
