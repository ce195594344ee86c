package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

type logRestoreCmd struct {
	configFlags
	From      string `required:"" help:"Folder that contains the backup." placeholder:"FOLDER"`
	UsedSince bool   `help:"Set this if the node ran again after an --offline backup. Clients then reload their channels."`
}

func (logRestoreCmd) Help() string {
	return `Restores the log into a data folder that has no log yet. First copy the old node's key files (api.key, ws.key,
master.key) into that folder. The command reads the same flags, file and environment as "wedsync serve", which
you start afterward. It verifies the backup before it writes anything, and never overwrites an existing log.
If root runs it, the log and the key files are given to the owner of the data folder.

For a cluster, run this command in place of one core node. Start the other core nodes with "wedsync serve
--set log.awaitRestore=true". They wait for the restore to finish, and get the keys from the log. With an
external log (log.url), run the command once against an empty NATS account, and then start the nodes.

The log keeps its number of shards, unless you set log.shards to a multiple of that number.

Example:

    wedsync log restore --from /backup/monday --data /var/lib/wedsync`
}

func (c logRestoreCmd) Run(ctx context.Context, p printer, w world) error {
	cfg, err := c.load(w)
	if err != nil {
		return err
	}
	cfg.Logger = newLogger(w, cfg.Logging)
	var m journal.Manifest
	err = dataFolder(cfg.Data).Write(func() (err error) {
		m, err = node.Restore(ctx, cfg, c.From, journal.Restore{
			Open:      func(file string) (io.ReadCloser, error) { return os.Open(filepath.Join(c.From, file)) }, // #nosec G304 -- the operator chooses the folder
			UsedSince: c.UsedSince, Told: progress(w.stderr, p.json, "restored"),
		})
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", c.From, err)
	}
	return p.result(m, "log restored from the backup of %s taken at %s; start the node with \"wedsync serve\"", m.Node, m.Made.Format(time.RFC3339))
}
