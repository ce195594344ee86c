package operate

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

type logRestoreCmd struct {
	ConfigFlags
	From      string `required:"" help:"Folder that contains the backup." placeholder:"FOLDER"`
	UsedSince bool   `help:"Set this if the node ran again after an --offline backup. Clients then reload their channels, and weddings need a review." xor:"gap"`

	NothingMissing bool `help:"Set this if nothing changed after an online backup, as in a planned move. Weddings then need no review." xor:"gap"`
}

func (logRestoreCmd) Help() string {
	return `Restores the log into a data folder that has no log yet. First copy the old node's key files (api.key, ws.key,
master.key) into that folder. The command reads the same flags, file and environment as "wedsync serve", which
you start afterward. It verifies the backup before it writes anything, and never overwrites an existing log.
If root runs it, the log and the key files are given to the owner of the data folder.

For a cluster, run this command in place of one core node. Start the other core nodes with "wedsync serve
--set log.awaitRestore=true". They wait for the restore to finish, and get the keys from the log. With an
external log (log.url), run the command once against an empty NATS account, and then start the nodes.

Everything that happened after an online backup is lost, and the command prints that period. Upcoming weddings
are then flagged, and their reminders and pending deliveries wait until a planner reviews them ("wedsync weddings
review"). An offline backup counts as complete, unless you pass --used-since.

The log keeps its number of shards, unless you set log.shards to a multiple of that number.

Example:

    wedsync log restore --from /backup/monday --data /var/lib/wedsync`
}

func (c logRestoreCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer, w cli.World) error {
	var r restoreResult
	err := dataFolder(cfg.Data).Write(func() (err error) {
		r.Manifest, err = node.Restore(ctx, cfg, c.From, journal.Restore{
			Open:      func(file string) (io.ReadCloser, error) { return os.Open(filepath.Join(c.From, file)) }, // #nosec G304 -- the operator chooses the folder
			UsedSince: c.UsedSince, NothingMissing: c.NothingMissing, Missing: func(gap layout.Gap) { r.Missing = &gap },
			Told: progress(w.Stderr, p.JSON, "restored"),
		})
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", c.From, err)
	}
	return p.Result(r, "%s", c.describe(&r))
}

// restoreResult is the output of "log restore".
type restoreResult struct {
	backup.Manifest
	Missing *layout.Gap `json:"missing,omitempty"`
}

// describe says what is missing after a restore, and what to do next.
func (c logRestoreCmd) describe(r *restoreResult) string {
	made := r.Made.Format(time.RFC3339)
	restored := fmt.Sprintf("log restored from the backup of %s taken at %s", r.Node, made)
	const start = `; start the node with "wedsync serve"`
	switch {
	case c.NothingMissing:
		return restored + start
	case r.Missing == nil:
		return restored + start + `

Nothing is missing, provided that wedsync has not run since this offline backup. If it has, restore again into an
empty log with --used-since, so that nobody is sent outdated facts.`
	}
	return fmt.Sprintf(`%s; everything from then until %s (%s) is missing

That includes changes to weddings, new weddings, answers, unsubscribes, erasures, and revoked keys. Upcoming
weddings are flagged, and their reminders and pending deliveries wait until they are reviewed. Next:

  1. Start the node with "wedsync serve".
  2. Publish the events of that period again. If you mirror tables, run "SELECT wedsync.first_load()".
     Then repeat the period's erasures, revocations and changes of settings.
  3. Have a planner check the upcoming weddings. "wedsync weddings review" lists them.
  4. Mark them as reviewed on the Weddings page, or with "wedsync weddings review --all".`,
		restored, r.Missing.To.Format(time.RFC3339), r.Missing.To.Sub(r.Missing.From).Round(time.Second))
}
