package planning

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type weddingsChangeCmd struct {
	weddingArg
	Values  []string `arg:"" sep:"none" help:"New values, such as guestCount=118. An empty value clears a field."`
	Item    string   `help:"Change this item of the schedule, with values such as title=Speeches or time=20:15." placeholder:"ITEM"`
	Confirm []string `xor:"confirm" help:"Ask only these participants to confirm. The change is minor for the others." placeholder:"ID"`
	Minor   bool     `xor:"confirm" help:"Make the change minor for everybody."`
	DryRun  bool     `help:"Show who would be asked, without changing anything."`
}

func (weddingsChangeCmd) Help() string {
	return `People get no message about a minor change, and stay confirmed. They see it on their call sheets and in their next
message. The date, the start, the place, the status and a person's own times are never minor.`
}

func (c weddingsChangeCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	values, err := readValues(c.Values)
	if err != nil {
		return cli.Usage(err)
	}
	w, err := c.send(ctx, node.API, values)
	outcome := "changed"
	switch {
	case err != nil:
		return node.Explain(err)
	case len(w.Proposed) > 0:
		outcome = "another source owns " + strings.Join(w.Proposed, ", ") + ", so that change is only a proposal"
	case w.DryRun:
		outcome = "would ask " + cmp.Or(strings.Join(w.Asked, ", "), "nobody") + " to confirm; nothing was changed"
	case len(w.Events) == 0:
		outcome = "nothing has changed"
	case w.Pending:
		outcome = "the change is " + pendingNote
	}
	return p.Result(w, "wedding %s: %s", cli.Plain(w.ID), cli.Plain(outcome))
}

func (c weddingsChangeCmd) send(ctx context.Context, node *api.Client, values map[string]any) (api.PatchedWedding, error) {
	o := api.PatchOptions{DryRun: c.DryRun}
	if c.Minor || len(c.Confirm) > 0 {
		o.Confirm = api.Only(c.Confirm...)
	}
	if c.Item != "" {
		s, err := node.ChangeItem(ctx, c.ID, c.Item, values, o)
		return s.PatchedWedding, err
	}
	if _, err := node.Wedding(ctx, c.ID); err != nil { // a mistyped ID must not create a wedding
		return api.PatchedWedding{}, err
	}
	return node.ChangeFacts(ctx, c.ID, values, o)
}

// readValues gives each NAME=VALUE the type that the API expects. The node validates the result.
func readValues(pairs []string) (map[string]any, error) {
	values := map[string]any{}
	for _, pair := range pairs {
		name, text, ok := strings.Cut(pair, "=")
		if _, repeated := values[name]; repeated || !ok {
			return nil, fmt.Errorf("%.80q: give each field once, with its value, as in guestCount=118", pair)
		}
		switch number, err := strconv.Atoi(text); {
		case text == "":
			values[name] = nil
		case name == "participants":
			values[name] = strings.Split(text, ",")
		case err == nil && takesNumber(name):
			values[name] = number
		default:
			values[name] = text
		}
	}
	return values, nil
}

func takesNumber(field string) bool {
	if d, ok := fact.Named(field); ok {
		return d.Type == fact.Count
	}
	return field == "day" || field == "offset" || field == "duration"
}
