package operate

import (
	"cmp"
	"context"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type eventTypesStrictCmd struct {
	cli.NodeFlags
	Clear bool `help:"Empty the list. A type returns with its next such event."`
}

func (eventTypesStrictCmd) Help() string {
	return `While weddings.strict is off, all nodes list the events that change weddings only for that reason. Allow the
ones that you intend, and then turn the setting on.`
}

func (c eventTypesStrictCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if c.Clear {
		return node.Done(node.Raw.ClearStrictReport(ctx, nil)).Report(p, "the list is cleared", "cleared", "strict-report")
	}
	return cli.Render(p, node.Response(node.Raw.GetStrictReport(ctx, nil)), func(r api.StrictReport) error {
		switch {
		case r.Strict:
			p.Say("weddings.strict is on")
		case len(r.Items) == 0:
			p.Say("weddings.strict is off, and no event is listed that it would affect")
		default:
			p.Say("weddings.strict is off; it would keep these events from changing weddings")
		}
		if r.Full {
			p.Say("the list is full, so further types may be missing; empty it with --clear")
		}
		return cli.Section(p, r.Items, []string{"type", "sets", "from", "last seen", "to allow it"}, strictRow)
	})
}

func strictRow(f api.StrictFinding) []string {
	remedy := "declare the type with statesFacts: true"
	if f.Reason == "token" {
		remedy = "name the couple in their own tokens' weddingViewer, never in a guest's"
	}
	sets := cmp.Or(strings.Join(f.Fields, ", "), "a participant")
	return []string{f.Type, sets, strings.Join(f.Sources, ", "), cli.Timestamp(f.LastSeen), remedy}
}
