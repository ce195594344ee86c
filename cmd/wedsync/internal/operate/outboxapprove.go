package operate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// approvalBatch is the number of IDs that the API takes in one request.
const approvalBatch = 1000

type outboxApproveCmd struct {
	cli.NodeFlags
	IDs     []string `arg:"" optional:"" name:"id" help:"Only these entries, from an earlier --dry-run."`
	Wedding string   `help:"Only the removals from the wedding with this key in your tables." placeholder:"KEY"`
	DryRun  bool     `help:"List the waiting removals without approving them."`
	Yes     bool     `short:"y" help:"Skip the confirmation prompt."`
}

func (outboxApproveCmd) Help() string {
	return `A removal from an upcoming wedding waits if it may be an accident in your database:

    many        it is one of many across weddings
    unreported  no trigger has reported it, as after TRUNCATE or a restore
    booked      it removes a contact, and the removal of that supplier's booking waits

After an accident, restore the rows instead, which ends the wait without a message. An approval notifies
the suppliers and cannot be undone. It covers only the entries that are shown.`
}

func (c outboxApproveCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	if p.JSON && !c.DryRun && !c.Yes {
		return cli.Usagef("cannot ask for confirmation with --json; pass --yes or --dry-run")
	}
	if c.Wedding != "" && len(c.IDs) > 0 {
		return cli.Usagef("pass either IDs or --wedding, not both")
	}
	waits, err := c.selected(ctx, node)
	if err != nil {
		return err
	}
	if len(waits) == 0 {
		return p.Result([]api.OutboxWait{}, "No removal waits for approval.")
	}
	if err := cli.List(p, waits, []string{"id", "wedding", "couple", "day", "since", "removal"}, waitRow); err != nil || c.DryRun {
		return err
	}
	if !c.Yes {
		if err := p.Confirm(w.Stdin, "Carry out these removals, and notify the people concerned?"); err != nil {
			return err
		}
	}
	if err := approveWaits(ctx, node, waits); err != nil {
		return err
	}
	p.Note(fmt.Sprintf("Approved %d. The node is carrying them out.", len(waits)))
	return nil
}

// selected returns the entries that the arguments name. Contacts come last, because a supplier's last message needs the contact.
func (c outboxApproveCmd) selected(ctx context.Context, node *cli.Client) ([]api.OutboxWait, error) {
	all, err := cli.FetchAll[api.OutboxWait](node, func(after string) (any, error) {
		return node.Raw.ListOutboxRemovals(ctx, &api.ListOutboxRemovalsParams{After: after})
	})
	if err != nil {
		return nil, err
	}
	var weddings, contacts []api.OutboxWait
	for _, wait := range all {
		switch {
		case c.Wedding != "" && wait.Wedding != c.Wedding, len(c.IDs) > 0 && !slices.Contains(c.IDs, wait.ID):
		case wait.Wedding == "":
			contacts = append(contacts, wait)
		default:
			weddings = append(weddings, wait)
		}
	}
	chosen := slices.Concat(weddings, contacts)
	const remedy = `"wedsync outbox approve --dry-run" lists what waits now`
	for _, id := range c.IDs {
		if !slices.ContainsFunc(chosen, func(wait api.OutboxWait) bool { return wait.ID == id }) {
			return nil, fmt.Errorf("no entry has the ID %q, so nothing was approved; %s", id, remedy)
		}
	}
	if c.Wedding != "" && len(chosen) == 0 {
		return nil, fmt.Errorf("no removal from the wedding %q waits; %s", c.Wedding, remedy)
	}
	return chosen, nil
}

func waitRow(wait api.OutboxWait) []string {
	removals := cli.Convert(wait.Removals, func(r api.OutboxRemoval) string {
		target := strings.TrimSpace(r.Kind + " " + r.ID)
		if r.Action == "clear" {
			target = r.Field + " of " + target
		}
		return fmt.Sprintf("%s %s (%s)", r.Action, target, r.Reason)
	})
	return []string{wait.ID, wait.Wedding, wait.Couple, wait.Day, cli.Timestamp(wait.Since), strings.Join(removals, ", ")}
}

func approveWaits(ctx context.Context, node *cli.Client, waits []api.OutboxWait) error {
	approved := 0
	for part := range slices.Chunk(waits, approvalBatch) {
		ids := cli.Convert(part, func(wait api.OutboxWait) string { return wait.ID })
		got, _, err := cli.Decode[api.OutboxApproval](node.Response(node.Raw.ApproveOutboxRemovals(ctx, api.OutboxApproval{Ids: ids}, nil)))
		if err != nil {
			return err
		}
		approved += len(got.Ids)
	}
	if approved < len(waits) {
		return fmt.Errorf("approved %d of %d; the others have changed since they were shown, so run the command again", approved, len(waits))
	}
	return nil
}
