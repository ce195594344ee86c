package operate

import (
	"context"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

type logSalvageCmd struct {
	ConfigFlags
}

func (logSalvageCmd) Help() string {
	return `Use this if a single node refuses to start because its log is damaged, and restoring a backup would lose more.
The command keeps every readable entry, and copies the damaged files to a folder that it names. The unreadable
entries are lost, so a wedding, a contact or a key can be missing or return to an earlier state.

The node must be stopped. The command reads the same flags, file and environment as "wedsync serve". It changes
no data in an intact log. A core node does not need it, because it copies the log from the other nodes.

Example:

    wedsync log salvage --data /var/lib/wedsync`
}

func (logSalvageCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer) error {
	var s journal.Salvaged
	err := dataFolder(cfg.Data).Write(func() (err error) {
		s, err = node.Salvage(ctx, cfg)
		return err
	})
	if err != nil {
		return err
	}
	return p.Result(s, "%s", describeSalvage(s))
}

// describeSalvage describes the lost data and the next steps.
func describeSalvage(s journal.Salvaged) string {
	if s.Folder == "" {
		return "the log is intact; there is nothing to salvage"
	}
	paragraphs := []string{"log salvaged; " + s.Damage, "The original files are in " + s.Folder + "."}
	if len(s.LostWeddings) > 0 {
		lost := []string{"These weddings are lost, and must be entered again:"}
		for _, id := range s.LostWeddings {
			lost = append(lost, fmt.Sprintf("  %q", id))
		}
		paragraphs = append(paragraphs, strings.Join(lost, "\n"))
	}
	if s.NeedsReview {
		paragraphs = append(paragraphs, `Upcoming weddings are flagged, and their reminders and pending deliveries wait until they are reviewed
("wedsync weddings review").`)
	}
	paragraphs = append(paragraphs, `Start the node with "wedsync serve". Check the affected data for entries that are missing or have returned to an
earlier state, and take a backup.`)
	return strings.Join(paragraphs, "\n\n")
}
