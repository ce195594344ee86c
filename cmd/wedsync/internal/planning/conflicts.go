package planning

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// pendingNote explains a change that the node has published but not saved.
const pendingNote = `published, but not saved yet, so "weddings show" has the old values for now`

// weddingsSettleCmd is both "undo" and "accept". They settle a conflict in favor of its other value.
type weddingsSettleCmd struct {
	weddingArg
	Fact  string `arg:"" help:"The fact that the conflict is about, such as status, start or item:set-up; see \"weddings show\"."`
	Value string `name:"if-value" help:"Fail unless this is still the conflict's other value." placeholder:"VALUE"`
}

func (c weddingsSettleCmd) Run(ctx context.Context, k *kong.Context, node *cli.Client, p cli.Printer) error {
	settle := node.API.UndoConflict
	if k.Selected().Name == "accept" {
		settle = node.API.AcceptProposal
	}
	w, err := settle(ctx, c.ID, c.Fact, c.Value)
	if err != nil {
		return node.Explain(err)
	}
	value := factText(w.Facts[c.Fact].Value)
	if id, isItem := strings.CutPrefix(c.Fact, facts.ItemPrefix); isItem {
		value = "removed"
		if at := slices.IndexFunc(w.RunSheet.Items, func(item api.Item) bool { return item.ID == id }); at >= 0 {
			value = w.RunSheet.Items[at].Title + ", " + cmp.Or(w.RunSheet.Items[at].Start, "without a start")
		}
	} else if c.Fact == facts.Delay {
		value = fmt.Sprint(w.RunSheet.Delay, " min")
	}
	if w.Pending {
		value += "; the change is " + pendingNote
	}
	return p.Result(w, "wedding %s: %s is now %s", cli.Plain(w.ID), cli.Plain(c.Fact), cli.Plain(value))
}

type weddingsDismissCmd struct {
	weddingArg
	Fact string `arg:"" help:"The name of the conflict or the problem; see \"weddings show\". If both have this name, the conflict is dismissed first."`
}

func (c weddingsDismissCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if err := node.API.DismissConflict(ctx, c.ID, c.Fact); err != nil {
		return node.Explain(err)
	}
	return p.Result(map[string]string{"wedding": c.ID, "dismissed": c.Fact}, "wedding %s: dismissed %s; no value has changed", cli.Plain(c.ID), cli.Plain(c.Fact))
}
