package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
)

// eraseWait is the request timeout for an erasure. It is longer than the node's own limit.
const eraseWait = 11 * time.Minute

// progressInterval is how often a long-running command prints its progress.
const progressInterval = 2 * time.Second

// subjectFlags select whose data a command handles: a couple's or one person's.
type subjectFlags struct {
	Wedding string `arg:"" optional:"" help:"Wedding ID: the weddingId of its events, or the coupleId in their payloads."`
	Person  string `help:"Select one person instead of a wedding, by email address or by phone number with country code." placeholder:"ADDRESS"`
}

func (w subjectFlags) check() error {
	if (w.Wedding == "") == (w.Person == "") {
		return usageError{errors.New("pass either a wedding ID or --person")}
	}
	return nil
}

func (w subjectFlags) String() string {
	if w.Person != "" {
		return w.Person
	}
	return "wedding " + w.Wedding
}

type eraseCmd struct {
	nodeFlags
	subjectFlags
	DryRun bool `help:"Count the matching data without removing it."`
	Yes    bool `short:"y" help:"Skip the confirmation prompt."`
}

func (eraseCmd) Help() string {
	return `Removes the events, pending deliveries, dead letters, profile sync state, calendar entries and portal access
that mention a couple or a person, and removes their identifying data from ClickHouse. On a node without
ClickHouse, it removes their records from the log instead. It also removes the couple's wedding, under all of
its IDs, or the person's address from weddings. This cannot be undone.

The command then checks again, and fails if any data remains or if a setting still mentions them. It also
lists places that it cannot reach, such as backups, and how long the data stays there.`
}

// dataCounts counts the stored items about a couple or a person.
type dataCounts struct {
	journal.Erased
	Weddings, Contacts, Calendars, Portal, Rows int
}

func (w dataCounts) none() bool { return w == dataCounts{} }

type eraseResult struct {
	Analytics     bool
	Removed, Left dataCounts
	Settings      []struct{ Kind, ID string }
	Elsewhere     []struct{ What, Until string }
}

func (c eraseCmd) Run(ctx context.Context, node *client, p printer, w world) error {
	if err := c.check(); err != nil {
		return err
	}
	if !c.DryRun && !c.Yes {
		if p.json {
			return usageError{errors.New("cannot ask for confirmation with --json; pass --yes or --dry-run")}
		}
		if err := p.confirm(w.stdin, fmt.Sprintf("Permanently erase all data about %s?", c.subjectFlags)); err != nil {
			return err
		}
	}
	node.http.Timeout = eraseWait
	if !p.json {
		defer printElapsed(w.stderr)()
	}
	path, body := weddingPath(c.Wedding)+"/erase", map[string]any{"dryRun": c.DryRun}
	if c.Person != "" {
		path, body["person"] = "/api/people/erase", c.Person
	}
	got, text, err := fetchWithRetry[eraseResult](ctx, node, http.MethodPost, path, body)
	if err != nil {
		return err
	}
	if node.retries > 0 {
		fmt.Fprintln(w.stderr, retriedNotice)
	}
	if p.json {
		err = p.object(text)
	} else {
		err = got.print(p)
	}
	switch {
	case err != nil || c.DryRun:
		return err
	case !got.Left.none():
		return errors.New("some data remains, possibly because new events are still being published; run the command again")
	case len(got.Settings) > 0:
		return errors.New("some settings still mention this wedding or person; change or delete them")
	}
	return nil
}

// retriedNotice is printed when the erase request had to be retried.
const retriedNotice = "the request was retried, so these counts omit data removed by earlier attempts; the audit log has those counts"

// printElapsed prints the elapsed time periodically, until stop is called.
func printElapsed(to io.Writer) (stop func()) {
	return every(progressInterval, func(elapsed time.Duration) { fmt.Fprintf(to, "the node is searching its log (%v elapsed)\n", elapsed) })
}

// deleteCommands maps each kind of setting to the command that deletes it.
var deleteCommands = map[string]string{"integration": "integrations delete", "mapping": "mappings delete", "key": "keys revoke"}

func (e eraseResult) print(p printer) error {
	row := func(name string, w dataCounts) []string {
		return numbers(name, w.Events, w.Deliveries, w.DeadLetters, w.Clients, w.Calendars, w.Portal, w.Records, w.Rows, w.Weddings, w.Contacts)
	}
	err := p.table([]string{"", "events", "deliveries", "dead letters", "profiles", "calendars", "portal", "records", "rows", "weddings", "contacts"}, [][]string{row("removed", e.Removed), row("left", e.Left)})
	if !e.Analytics {
		p.say("this node has no ClickHouse; if you reconnect one that it used before, run this command again")
	}
	for _, s := range e.Settings {
		if s.Kind == "setting" {
			p.say("the setting %s has this address; an erasure clears it, unless it is in the node's configuration", s.ID)
			continue
		}
		p.say("%s %s still mentions this wedding or person; change it, or run: wedsync %s %s", s.Kind, s.ID, deleteCommands[s.Kind], s.ID)
	}
	if len(e.Elsewhere) > 0 {
		p.say("data may remain in:")
	}
	for _, place := range e.Elsewhere {
		p.say("- %s: until %s", place.What, place.Until)
	}
	return err
}
