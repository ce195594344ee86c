package operate

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

type logRehearseCmd struct {
	ConfigFlags
	From string `required:"" help:"Folder that contains the backup." placeholder:"FOLDER"`
}

func (logRehearseCmd) Help() string {
	return `Restores the backup into a temporary directory, opens it, decrypts its secrets, and prints what it contains.
The exit code is 1 if a real restore would fail, or if the master key does not decrypt every secret.

The command opens no port, calls no vendor and contacts no other node, so it is safe beside a running node. It
reads the same flags, file and environment as "wedsync serve", but only reads the key files in the data folder.
To check the master key that you have stored for a recovery, pass its folder as --data.

The temporary directory is in TMPDIR, needs room for the whole log, and is removed afterward.

Example:

    wedsync log rehearse --from /backup/monday --data /backup/keys`
}

func (c logRehearseCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer, w cli.World) error {
	if cfg.Logging.Level == zerolog.LevelInfoValue { // the temporary log's progress would look like a real restore
		cfg.Logging.Level = zerolog.LevelWarnValue
	}
	source, err := openBackup(c.From, p, w)
	if err != nil {
		return err
	}
	r, err := node.Rehearse(ctx, cfg, source)
	if err != nil {
		return restoreError(ctx, c.From, err)
	}
	w.Warn(r.Warnings...)
	return p.Result(r, `the backup of %s taken at %s can be restored
weddings            %d (%d would need a review)
integrations        %d
pending deliveries  %d
dead letters        %d`, r.Node, r.Made.Format(time.RFC3339), r.Weddings, r.Unreviewed, r.Integrations, r.Pending, r.DeadLetters)
}
