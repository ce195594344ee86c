package operate

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// eraseWait is the request timeout for an erasure. It is longer than the node's own limit.
const eraseWait = 11 * time.Minute

// subjectFlags select whose data a command handles: a couple's or one person's.
type subjectFlags struct {
	Wedding string `arg:"" optional:"" help:"Wedding ID: the weddingId of its events, or the coupleId in their payloads."`
	Person  string `help:"Select one person instead of a wedding, by email address or by phone number with country code." placeholder:"ADDRESS"`
}

func (w subjectFlags) check() error {
	if (w.Wedding == "") == (w.Person == "") {
		return cli.Usage(errors.New("pass either a wedding ID or --person"))
	}
	return nil
}

func (w subjectFlags) String() string {
	if w.Person != "" {
		return w.Person
	}
	return "wedding " + w.Wedding
}

// EraseCmd is "wedsync erase".
type EraseCmd struct {
	cli.NodeFlags
	subjectFlags
	DryRun bool `help:"Count the matching data without removing it."`
	Yes    bool `short:"y" help:"Skip the confirmation prompt."`
}

// Help returns the details that --help prints.
func (EraseCmd) Help() string {
	return `Removes the events, pending deliveries, dead letters, profile sync state, calendar entries and portal access
that mention a couple or a person, and removes their identifying data from ClickHouse. On a node without
ClickHouse, it removes their records from the log instead. It also removes the couple's wedding, under all of
its IDs, or the person's address from weddings. This cannot be undone.

The command then checks again, and fails if any data remains or if a setting still mentions them. It also
lists places that it cannot reach, such as backups, and how long the data stays there.`
}

// Run runs the command.
func (c EraseCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer, w cli.World) error {
	if err := c.check(); err != nil {
		return err
	}
	if !c.DryRun && !c.Yes {
		if p.JSON {
			return cli.Usage(errors.New("cannot ask for confirmation with --json; pass --yes or --dry-run"))
		}
		if err := p.Confirm(w.Stdin, fmt.Sprintf("Permanently erase all data about %s?", c.subjectFlags)); err != nil {
			return err
		}
	}
	node.SetTimeout(eraseWait)
	if !p.JSON {
		defer cli.PrintElapsed(w.Stderr)()
	}
	got, text, err := cli.Decode[api.ErasedWedding](node.Retry(ctx, func() (any, error) {
		if c.Person != "" {
			return node.Raw.ErasePerson(ctx, api.ErasePersonInputBody{Person: c.Person, DryRun: c.DryRun}, nil)
		}
		return node.Raw.EraseWedding(ctx, c.Wedding, api.EraseInputBody{DryRun: c.DryRun}, nil)
	}))
	if err != nil {
		return err
	}
	if node.Retries > 0 {
		fmt.Fprintln(w.Stderr, retriedWarning)
	}
	if p.JSON {
		err = p.Object(text)
	} else {
		err = printErasure(p, got)
	}
	switch {
	case err != nil || c.DryRun:
		return err
	case got.Left != api.DataCounts{}:
		return errors.New("some data remains, possibly because new events are still being published; run the command again")
	case len(got.Settings) > 0:
		return errors.New("some settings still mention this wedding or person; change or delete them")
	}
	return nil
}

// retriedWarning is printed when the erase request had to be retried.
const retriedWarning = "the request was retried, so these counts omit data removed by earlier attempts; the audit log has those counts"

// deleteCommands maps each kind of setting to the command that deletes it.
var deleteCommands = map[string]string{"integration": "integrations delete", "mapping": "mappings delete", "key": "keys revoke"}

func printErasure(p cli.Printer, e api.ErasedWedding) error {
	row := func(name string, w api.DataCounts) []string {
		return cli.Numbers(name, w.Events, w.Deliveries, w.DeadLetters, w.Clients, w.Calendars, w.Portal, w.Records, int(w.Rows), w.Weddings, w.Contacts)
	}
	err := p.Table([]string{"", "events", "deliveries", "dead letters", "profiles", "calendars", "portal", "records", "rows", "weddings", "contacts"}, [][]string{row("removed", e.Removed), row("left", e.Left)})
	if !e.Analytics {
		p.Say("this node has no ClickHouse; if you reconnect one that it used before, run this command again")
	}
	for _, s := range e.Settings {
		if s.Kind == "setting" {
			p.Say("the setting %s has this address; an erasure clears it, unless it is in the node's configuration", s.ID)
			continue
		}
		p.Say("%s %s still mentions this wedding or person; change it, or run: wedsync %s %s", s.Kind, s.ID, deleteCommands[s.Kind], s.ID)
	}
	if len(e.Elsewhere) > 0 {
		p.Say("data may remain in:")
	}
	for _, place := range e.Elsewhere {
		p.Say("- %s: until %s", place.What, place.Until)
	}
	return err
}
