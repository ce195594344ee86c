package planning

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type weddingsPostponeCmd struct{ weddingArg }

func (c weddingsPostponeCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return weddingsClearCmd{c.weddingArg, []string{"start"}}.Run(ctx, node, p)
}

type weddingsClearCmd struct {
	weddingArg
	Facts []string `arg:"" help:"The facts to clear, such as place or guestCount; see \"weddings show\"."`
}

func (c weddingsClearCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if _, err := node.API.Wedding(ctx, c.ID); err != nil { // a mistyped ID must not create a wedding
		return node.Explain(err)
	}
	w, err := node.API.ClearFacts(ctx, c.ID, c.Facts, api.PatchOptions{})
	outcome := "cleared " + strings.Join(c.Facts, ", ")
	switch {
	case err != nil:
		return node.Explain(err)
	case len(w.Proposed) > 0:
		outcome = "only proposed to clear " + strings.Join(w.Proposed, ", ") + ", which another source owns"
	case len(w.Events) == 0:
		outcome = "nothing has changed"
	case w.Pending:
		outcome += "; the change is " + pendingNote
	case w.Postponed:
		outcome += "; the wedding is postponed without a new date"
	}
	return p.Result(w, "wedding %s: %s", cli.Plain(w.ID), cli.Plain(outcome))
}

// participantFlags are the arguments of the commands that change a wedding's participants.
type participantFlags struct {
	weddingArg
	Participant string `arg:"" help:"The participant's ID, which is usually the supplier's."`
	Notify      bool   `default:"true" negatable:"" help:"Notify the participant. This is the default."`
}

type weddingsAddCmd struct {
	participantFlags
	Name   string `help:"The participant's name." placeholder:"NAME"`
	Role   string `help:"The participant's role, such as florist." placeholder:"ROLE"`
	Email  string `help:"An email address. It applies to all of their weddings." placeholder:"ADDRESS"`
	Mobile string `help:"A number for text messages. It applies to all of their weddings." placeholder:"NUMBER"`
}

func (c weddingsAddCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	all, err := node.API.Participants(ctx, c.ID)
	if err != nil {
		return node.Explain(err)
	}
	wanted := api.Participant{ID: c.Participant}
	if at := slices.IndexFunc(all, func(old api.Participant) bool { return old.ID == c.Participant }); at >= 0 {
		wanted = all[at] // a flag that is left out changes nothing
	}
	wanted.Name, wanted.Role, wanted.Email, wanted.Mobile = cmp.Or(c.Name, wanted.Name), cmp.Or(c.Role, wanted.Role), c.Email, c.Mobile
	stored, err := node.API.SetParticipantWith(ctx, c.ID, wanted, api.ParticipantOptions{Notify: &c.Notify})
	if err != nil {
		return node.Explain(err)
	}
	return p.Result(stored, "wedding %s: %s is a participant", cli.Plain(c.ID), cli.Plain(cmp.Or(stored.Name, stored.ID)))
}

type weddingsRemoveCmd struct{ participantFlags }

func (c weddingsRemoveCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if err := node.API.RemoveParticipantWith(ctx, c.ID, c.Participant, api.ParticipantOptions{Notify: &c.Notify}); err != nil {
		return node.Explain(err)
	}
	return p.Result(map[string]string{"wedding": c.ID, "removed": c.Participant}, "wedding %s: removed %s", cli.Plain(c.ID), cli.Plain(c.Participant))
}
