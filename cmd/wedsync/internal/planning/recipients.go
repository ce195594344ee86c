package planning

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type weddingsConfirmCmd struct {
	weddingArg
	Recipient string  `arg:"" help:"The participant's ID, or another person's ID from \"weddings show\"."`
	Declined  bool    `help:"Record that the person cannot make it."`
	Comment   string  `help:"A note about the call." placeholder:"TEXT"`
	Version   *uint64 `name:"if-version" help:"Fail if the facts have changed since this version of the wedding." placeholder:"N"`
}

func (c weddingsConfirmCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	r, err := node.API.Confirm(ctx, c.ID, c.Recipient, api.PhoneAnswer{Comment: c.Comment, Declined: c.Declined, Version: c.Version})
	if err != nil {
		return node.Explain(err)
	}
	return p.Result(r, "%s: %s by phone", cli.Plain(r.Name), cli.Plain(r.State))
}

type weddingsAskCmd struct {
	weddingArg
	Participant string `arg:"" help:"The participant's ID, or the ID of their system from \"weddings show\"."`
	To          string `help:"First correct the participant's address, or add one. It applies to all of their weddings." placeholder:"ADDRESS"`
	Kind        string `help:"With --to: the kind of address, such as email, sms, whatsapp or slack." placeholder:"KIND"`
	Previous    string `help:"With --to: the address to replace, if the participant has several." placeholder:"ADDRESS"`
}

func (c weddingsAskCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if c.To == "" && c.Kind+c.Previous != "" {
		return cli.Usage(errors.New("--kind and --previous need --to"))
	}
	var r api.Recipient
	var err error
	if c.To == "" {
		r, err = node.API.AskAgain(ctx, c.ID, c.Participant)
	} else {
		r, err = node.API.SetAddress(ctx, c.ID, c.Participant, api.NewAddress{Address: c.To, Kind: c.Kind, Previous: c.Previous})
	}
	if err != nil {
		return node.Explain(err)
	}
	return p.Result(r, "sending the current facts to %s", cli.Plain(r.Name))
}

// visibleTable returns the recipients that the key may see, including the removed suppliers.
func visibleTable(ctx context.Context, node *cli.Client, id string) (api.Recipients, error) {
	all, err := node.API.Recipients(ctx, id)
	if err = node.Explain(err); cli.HasStatus(err, http.StatusForbidden) {
		return api.Recipients{}, nil
	}
	return all, err
}

func printRecipients(p cli.Printer, all []api.Recipient) error {
	return cli.Section(p, all, []string{"recipient", "kind", "name", "state", "missing", "has instead", "note"}, func(r api.Recipient) []string {
		var outdated []string
		for _, fact := range slices.Sorted(maps.Keys(r.Holds)) {
			if slices.Contains(r.Missing, fact) {
				outdated = append(outdated, cli.Short(r.Holds[fact], 40))
			}
		}
		state, note, answer := r.State, r.Reason, cmp.Or(r.Decline, r.Answer)
		if r.Unread > 0 {
			state += ", " + strconv.Itoa(r.Unread) + " unread"
		}
		switch {
		case !r.Removed.IsZero():
			note = strings.TrimSpace("removed, but not told yet; call " + r.Phone)
		case r.Cancellation != nil:
			note = "cancelled by " + r.Cancellation.By + " on " + r.Cancellation.At.Format(time.DateOnly)
			if r.Untold != "" {
				note = strings.TrimSpace(note + ", but not told yet; call " + r.Phone)
			}
		case r.Twin != "":
			note = strings.TrimSpace("told not to come by wedding " + r.Twin + "; call " + r.Phone)
		case len(r.Unlinked) > 0:
			note = "not linked in " + strings.Join(r.Unlinked, ", ") + `; see "weddings link"`
		case r.Record != nil && r.Record.ID != "":
			note = strings.TrimPrefix(note+"; "+r.Record.Label+" "+r.Record.ID, "; ")
		case answer != nil:
			note = strings.TrimSuffix("by "+answer.Via+": "+cli.Short(answer.Comment, 60), ": ")
		case r.CallNeeded:
			note = strings.TrimSpace("call " + r.Phone)
		}
		return []string{r.ID, r.Kind, cli.Short(r.Name, 40), state, strings.Join(r.Missing, ", "), strings.Join(outdated, ", "), note}
	})
}

type weddingsToldCmd struct {
	weddingArg
	Recipient string `arg:"" help:"The supplier's ID in the recipients of \"weddings show\"."`
}

func (c weddingsToldCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if err := node.API.NoteTold(ctx, c.ID, c.Recipient); err != nil {
		return node.Explain(err)
	}
	return p.Result(map[string]string{"wedding": c.ID, "told": c.Recipient}, "wedding %s: noted that you have told %s", cli.Plain(c.ID), cli.Plain(c.Recipient))
}
