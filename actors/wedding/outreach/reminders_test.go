package outreach_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

func TestNextReminderStep(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	soon, tomorrow := now.Add(time.Hour), now.Add(day)
	call, bySMS := outreach.Step{Kind: outreach.Call}, outreach.Step{Kind: outreach.Reminder, Method: 1, Next: tomorrow}
	for name, c := range map[string]struct {
		change func(*outreach.Reminders)
		want   outreach.Step
	}{
		"she has just been asked": {func(c *outreach.Reminders) { c.Planned = time.Time{} }, outreach.Step{Next: tomorrow}},
		"the unused method":       {func(*outreach.Reminders) {}, bySMS},
		"a message went astray":   {func(c *outreach.Reminders) { c.Planned, c.Astray = soon, true }, bySMS},
		"quiet hours":             {func(c *outreach.Reminders) { c.Methods[1].QuietUntil = soon }, outreach.Step{Next: soon}},
		"a newcomer": {
			func(c *outreach.Reminders) { c.Newcomer = true }, outreach.Step{Kind: outreach.Introduction, Next: tomorrow},
		},
		"she was left out":    {func(c *outreach.Reminders) { c.Unasked = true }, call},
		"no reminder is left": {func(c *outreach.Reminders) { c.Methods[1].Reminders = 2 }, call},
		"no time is left":     {func(c *outreach.Reminders) { c.CallBy = now }, call},
		"no method is left":   {func(c *outreach.Reminders) { c.Methods = nil }, call},
	} {
		reminders := outreach.Reminders{
			MinWait: time.Minute, MaxWait: 7 * day, Count: 2,
			Start: now.Add(24 * day), CallBy: now.Add(23 * day), Planned: now,
			Methods: []outreach.Method{{Carried: true}, {}},
		}
		c.change(&reminders)
		if got := reminders.Next(now); got != c.want {
			t.Errorf("%s: the step is %+v, want %+v", name, got, c.want)
		}
	}
}
