package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/input"
)

type integrationsSyncCmd struct {
	integrationArg
	Profiles string `arg:"" help:"Profiles as a JSON array, CSV or Excel, with the fields clientId, name, email, phone, weddingDate, venue and notes. @FILE reads a file; - reads standard input."`
	tableFlags
	SyncID string `help:"Resume the sync with this ID, without sending any profile twice. Default: start a new sync." placeholder:"ID"`
	Wait   bool   `help:"Wait until all profiles have been sent."`
}

// syncPoll is how often the progress of a sync is polled.
const syncPoll = 500 * time.Millisecond

func (integrationsSyncCmd) Help() string {
	return `Profiles that the vendor already has are not sent. If the command is interrupted, the node still sends the
profiles that it received; repeat the command with --sync-id to send the rest. The command fails if any
profile fails, and "wedsync dead" shows the reason.

For a table, the command shows the field that each column maps to, and asks for confirmation before sending:

    wedsync integrations sync-profiles alices-crm @clients.xlsx --column 'Code=clientId' --dates dmy
    wedsync integrations sync-profiles alices-crm @contacts.csv --id-from email`
}

func (c integrationsSyncCmd) Run(ctx context.Context, w cli.World, p cli.Printer) error {
	raw, err := readRaw(c.Profiles, w.Stdin)
	if err != nil {
		return err
	}
	var profiles []event.Profile
	if isTable(raw) {
		profiles, err = c.readTable(raw, c.Profiles == "-", w, p)
	} else {
		profiles, err = readProfiles(raw)
	}
	if err != nil || c.DryRun {
		return err
	}
	node, err := c.Client()
	if err != nil {
		return err
	}
	c.SyncID = cmp.Or(c.SyncID, "sync_"+uuid.New().String())
	all, err := cli.Body[[]api.Profile](profiles)
	if err != nil {
		return err
	}
	var sync event.ProfileSync
	failed := map[string]event.ProfileResult{}
	for part := range slices.Chunk(all, event.MaxProfiles) {
		sync, _, err = cli.Decode[event.ProfileSync](node.Retry(ctx, func() (any, error) {
			return node.Raw.SyncClientProfiles(ctx, c.ID, api.SyncProfilesInputBody{SyncID: c.SyncID, Profiles: part}, nil)
		}))
		if err != nil {
			return fmt.Errorf("sync %s: %w", c.SyncID, err)
		}
		for _, r := range sync.Results {
			if r.Outcome == event.ProfileFailed {
				failed[r.ClientID] = r
			}
		}
	}
	if c.Wait {
		if sync, err = c.follow(ctx, node, p, sync); err != nil {
			return fmt.Errorf("sync %s: %w", c.SyncID, err)
		}
	}
	for _, r := range sync.Results {
		delete(failed, r.ClientID)
	}
	for _, id := range slices.Sorted(maps.Keys(failed)) { // these have invalid IDs, so they appear only in the response to their own request
		sync.Add(failed[id])
	}
	if err := printSync(p, sync); err != nil || sync.Failed == 0 {
		return err
	}
	return fmt.Errorf("%d of %d profiles failed", sync.Failed, sync.Total)
}

// readProfiles parses profiles from JSON. It leaves validation to the node, which rejects invalid profiles and
// accepts the rest.
func readProfiles(raw []byte) ([]event.Profile, error) {
	doc, err := input.JSON[[]event.Profile](raw)
	if err == nil && len(doc.Value) == 0 {
		err = errors.New(`the list is empty; expected an array such as [{"clientId":"c1","name":"Amélie & Jonas"}]`)
	}
	if err != nil {
		return nil, cli.Usagef("profiles: %w", err)
	}
	return doc.Value, nil
}

// follow polls the sync until no profile is pending, and prints the progress.
func (c integrationsSyncCmd) follow(ctx context.Context, node *cli.Client, p cli.Printer, sync event.ProfileSync) (event.ProfileSync, error) {
	tick, printed := time.Tick(syncPoll), -1
	for sync.Pending > 0 {
		if done := sync.Total - sync.Pending; !p.JSON && done != printed {
			p.Say("%d of %d", done, sync.Total)
			printed = done
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return sync, ctx.Err()
		}
		var err error
		sync, _, err = cli.Decode[event.ProfileSync](node.Retry(ctx, func() (any, error) {
			return node.Raw.GetClientProfileSync(ctx, c.ID, c.SyncID, nil)
		}))
		if err != nil {
			return sync, err
		}
	}
	return sync, nil
}

// printSync prints the totals and the profiles that failed.
func printSync(p cli.Printer, sync event.ProfileSync) error {
	if p.JSON {
		return p.Object(sync)
	}
	counts := cli.Numbers(sync.SyncID, sync.Total, sync.Created, sync.Updated, sync.Unchanged, sync.Failed, sync.Pending)
	err := p.Table([]string{"sync", "total", "created", "updated", "unchanged", "failed", "pending"}, [][]string{counts})
	if err != nil {
		return err
	}
	failed := slices.DeleteFunc(slices.Clone(sync.Results), func(r event.ProfileResult) bool { return r.Outcome != event.ProfileFailed })
	return cli.Section(p, failed, []string{"client", "outcome", "reason"}, func(r event.ProfileResult) []string {
		return []string{r.ClientID, string(r.Outcome), r.Reason}
	})
}
