package operate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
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
It warns if the master key does not decrypt the secrets.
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
	source, err := openBackup(c.From, p, w)
	if err != nil {
		return err
	}
	var r restoreResult
	source.UsedSince, source.NothingMissing = c.UsedSince, c.NothingMissing
	source.Missing = func(gap layout.Gap) { r.Missing = &gap }
	err = dataFolder(cfg.Data).Write(func() (err error) {
		r.Restored, err = node.Restore(ctx, cfg, c.From, source)
		return err
	})
	if err != nil {
		return restoreError(ctx, c.From, err)
	}
	w.Warn(r.Warnings...)
	return p.Result(r, "%s", c.describe(&r))
}

// openBackup returns the backup in a folder as the source of a restore.
func openBackup(folder string, p cli.Printer, w cli.World) (journal.Restore, error) {
	if _, err := os.ReadDir(folder); err != nil {
		return journal.Restore{}, fmt.Errorf(`--from: %w; name a folder that "wedsync log backup" has written, and that this user can read`, err)
	}
	open := func(file string) (io.ReadCloser, error) {
		return os.Open(filepath.Join(folder, file)) // #nosec G304 -- the operator chooses the folder
	}
	return journal.Restore{Open: open, Told: progress(w.Stderr, p.JSON, "restored")}, nil
}

// restoreError explains why the backup in a folder was not restored.
func restoreError(ctx context.Context, folder string, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted; run the command again")
	}
	return fmt.Errorf("%s: %w", folder, err)
}

// restoreResult is the output of "log restore".
type restoreResult struct {
	node.Restored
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
