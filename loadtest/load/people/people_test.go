package people_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/loadtest/load/people"
)

func TestNobodyIsMissedWithReminders(t *testing.T) {
	t.Parallel()
	simulate := func(reminders messaging.Reminders) people.Result {
		t.Helper()
		result, err := people.Simulate(t.Context(), 150, 1, reminders)
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
	off, on := simulate(messaging.Reminders{}), simulate(messaging.Reminders{Enabled: true})
	if off.Missed == 0 || off.Reminders+off.Calls > 0 || off.Told > off.People/100 {
		t.Errorf("without reminders: %+v; want some people missed, no reminders or calls, and only declines reported", off)
	}
	if on.Missed > 0 || on.Told == 0 || on.Stale >= off.Stale || on.Unconfirmed >= off.Unconfirmed || on.People != off.People {
		t.Errorf("with reminders: %+v; want nobody missed, and fewer stale and unconfirmed people than in %+v", on, off)
	}
	if again := simulate(messaging.Reminders{}); again != off {
		t.Errorf("the same seed gave %+v and %+v", off, again)
	}
}
