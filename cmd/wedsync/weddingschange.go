package main

import (
	"cmp"
	"context"
	"slices"
	"strings"

	api "github.com/wedsync/wedsync/edge/client"
)

type weddingsPostponeCmd struct{ weddingArg }

func (c weddingsPostponeCmd) Run(ctx context.Context, node *client, p printer) error {
	return weddingsClearCmd{c.weddingArg, []string{"start"}}.Run(ctx, node, p)
}

type weddingsClearCmd struct {
	weddingArg
	Facts []string `arg:"" help:"The facts to clear, such as place or guestCount; see \"weddings show\"."`
}

func (c weddingsClearCmd) Run(ctx context.Context, node *client, p printer) error {
	if err := node.refuse6fb8f1f3(ctx); err != nil {
		return err
	}
	if _, err := node.api.Wedding(ctx, c.ID); err != nil { // a mistyped ID must not create a wedding
		return node.explain(err)
	}
	w, err := node.api.ClearFacts(ctx, c.ID, c.Facts, api.PatchOptions{})
	outcome := "cleared " + strings.Join(c.Facts, ", ")
	switch {
	case err != nil:
		return node.explain(err)
	case len(w.Proposed) > 0:
		outcome = "only proposed to clear " + strings.Join(w.Proposed, ", ") + ", which another source owns"
	case len(w.Events) == 0:
		outcome = "nothing has changed"
	case w.Pending:
		outcome += "; the change is " + pendingNote
	case w.Postponed:
		outcome += "; the wedding is postponed without a new date"
	}
	return p.result(w, "wedding %s: %s", plain(w.ID), plain(outcome))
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

func (c weddingsAddCmd) Run(ctx context.Context, node *client, p printer) error {
	if err := node.refuse6fb8f1f3(ctx); err != nil {
		return err
	}
	all, err := node.api.Participants(ctx, c.ID)
	if err != nil {
		return node.explain(err)
	}
	wanted := api.Participant{ID: c.Participant}
	if at := slices.IndexFunc(all, func(old api.Participant) bool { return old.ID == c.Participant }); at >= 0 {
		wanted = all[at] // a flag that is left out changes nothing
	}
	wanted.Name, wanted.Role, wanted.Email, wanted.Mobile = cmp.Or(c.Name, wanted.Name), cmp.Or(c.Role, wanted.Role), c.Email, c.Mobile
	stored, err := node.api.SetParticipantWith(ctx, c.ID, wanted, api.ParticipantOptions{Notify: &c.Notify})
	if err != nil {
		return node.explain(err)
	}
	return p.result(stored, "wedding %s: %s is a participant", plain(c.ID), plain(cmp.Or(stored.Name, stored.ID)))
}

type weddingsRemoveCmd struct{ participantFlags }

func (c weddingsRemoveCmd) Run(ctx context.Context, node *client, p printer) error {
	if err := node.refuse6fb8f1f3(ctx); err != nil {
		return err
	}
	if err := node.api.RemoveParticipantWith(ctx, c.ID, c.Participant, api.ParticipantOptions{Notify: &c.Notify}); err != nil {
		return node.explain(err)
	}
	return p.result(map[string]string{"wedding": c.ID, "removed": c.Participant}, "wedding %s: removed %s", plain(c.ID), plain(c.Participant))
}
