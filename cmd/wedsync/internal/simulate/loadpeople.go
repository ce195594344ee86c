package simulate

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/loadtest/load/people"
)

type loadPeopleCmd struct {
	Weddings int    `help:"Number of weddings." default:"1000" placeholder:"N"`
	Seed     uint64 `help:"Random seed. The same seed produces the same season." default:"1" placeholder:"N"`
}

func (loadPeopleCmd) Help() string {
	return `Simulated suppliers answer immediately, late or never. The command plays the same season without and with
reminders, using the rules of a node in virtual time. The exit code is 1 if reminders miss somebody without the
planner being told. docs/measure/load.md lists the assumptions.`
}

func (c loadPeopleCmd) Run(ctx context.Context, p cli.Printer) error {
	if c.Weddings < 1 {
		return cli.Usagef("--weddings is %d; use 1 or more", c.Weddings)
	}
	off, err1 := people.Simulate(ctx, c.Weddings, c.Seed, messaging.Reminders{})
	on, err2 := people.Simulate(ctx, c.Weddings, c.Seed, messaging.Reminders{Enabled: true})
	if errors.Join(err1, err2) != nil {
		return errors.New("interrupted")
	}
	if err := printPeople(p, off, on); err != nil || on.Missed == 0 {
		return err
	}
	return fmt.Errorf("with reminders, %d people were missed without the planner being told", on.Missed)
}

func printPeople(p cli.Printer, off, on people.Result) error {
	if p.JSON {
		return p.Line(map[string]people.Result{"withoutReminders": off, "withReminders": on})
	}
	return p.Table([]string{"", "without reminders", "with reminders"}, [][]string{
		cli.Numbers("suppliers", off.People, on.People),
		cli.Numbers("stale 24 h before", off.Stale, on.Stale),
		cli.Numbers("unconfirmed 24 h before", off.Unconfirmed, on.Unconfirmed),
		cli.Numbers("of those, reported to the planner", off.Told, on.Told),
		cli.Numbers("missed without the planner being told", off.Missed, on.Missed),
		cli.Numbers("reminders sent", off.Reminders, on.Reminders),
		cli.Numbers("requests to call", off.Calls, on.Calls),
	})
}
