package planning

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/input"
)

// WeddingsCmd is "wedsync weddings".
type WeddingsCmd struct {
	List     weddingsListCmd     `cmd:"" default:"withargs" help:"List weddings by date."`
	Show     weddingsShowCmd     `cmd:"" help:"Show a wedding's facts, schedule, bookings, participants, conflicts, remarks, and who knows what."`
	Schedule weddingsScheduleCmd `cmd:"" help:"Show the items of a wedding's schedule, and what does not fit."`
	Change   weddingsChangeCmd   `cmd:"" help:"Change a wedding's facts or an item of its schedule, and choose who must confirm."`
	Late     weddingsLateCmd     `cmd:"" help:"Delay the items that have not started, except fixed ones, and notify the affected suppliers."`
	Confirm  weddingsConfirmCmd  `cmd:"" help:"Record an answer that a person gave by phone."`
	Ask      weddingsAskCmd      `cmd:"" help:"Send a participant or their system the current facts again, or correct their address."`
	Read     weddingsReadCmd     `cmd:"" help:"Print a wedding's unread comments and replies, and mark them as read."`
	Withdraw weddingsWithdrawCmd `cmd:"" help:"Withdraw a person's decline, without confirming for them."`
	Add      weddingsAddCmd      `cmd:"" help:"Add or update a participant, and send them the details."`
	Remove   weddingsRemoveCmd   `cmd:"" help:"Remove a participant, and notify them."`
	Told     weddingsToldCmd     `cmd:"" help:"Note that you have told a removed or misinformed supplier whether they are needed."`
	Link     weddingsLinkCmd     `cmd:"" help:"Link a wedding to its record in a supplier's system, and write the current facts there."`
	Unlink   weddingsUnlinkCmd   `cmd:"" help:"Remove a wedding's link to a record, which stays as it is."`
	Merge    weddingsMergeCmd    `cmd:"" help:"Merge a duplicate into a wedding, which keeps its values."`
	Delete   weddingsDeleteCmd   `cmd:"" help:"Delete a wedding that was entered by mistake."`
	Postpone weddingsPostponeCmd `cmd:"" help:"Postpone a wedding without a new date, and notify everyone."`
	Clear    weddingsClearCmd    `cmd:"" help:"Clear facts that are no longer known, such as the place, and notify everyone."`
	Review   weddingsReviewCmd   `cmd:"" help:"After a restore, list the weddings that need a review, or mark them as reviewed."`
	Import   weddingsImportCmd   `cmd:"" help:"Create or update weddings and their suppliers from a CSV, Excel or iCalendar file."`
	Export   weddingsExportCmd   `cmd:"" help:"Print all weddings and their suppliers as CSV, which imports again without changes."`
	Undo     weddingsSettleCmd   `cmd:"" help:"Undo the change that caused a conflict, such as a supplier's cancellation, and notify everyone."`
	Accept   weddingsSettleCmd   `cmd:"" help:"Accept a proposed value and any that were proposed with it, and notify everyone."`
	Dismiss  weddingsDismissCmd  `cmd:"" help:"Hide a conflict, a proposal, a vacant role or another problem, and keep the current value."`
}

type weddingsListCmd struct {
	cli.NodeFlags
	From string `help:"The first date to include, such as 2027-06-01." placeholder:"DATE"`
	To   string `help:"The last date to include." placeholder:"DATE"`
	Name string `help:"Words from the couple's name. Case and accents are ignored." placeholder:"WORDS"`
}

func (c weddingsListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	all := []api.ListedWedding{}
	for w, err := range node.API.AllWeddings(ctx, api.WeddingQuery{From: c.From, To: c.To, Name: c.Name, Limit: 1000}) {
		if err != nil {
			return node.Explain(err)
		}
		all = append(all, w)
	}
	if len(all) == 0 {
		return p.Result(all, "no weddings found")
	}
	return cli.List(p, all, []string{"id", "couple", "start", "place", "guests", "status"}, func(w api.ListedWedding) []string {
		return []string{w.ID, cli.Short(w.Couple, 40), w.Start, cli.Short(w.Place, 40), cli.OptionalCount(w.GuestCount), statusText(w.Status, w.Postponed, w.Unread)}
	})
}

// statusText returns a wedding's status, such as "postponed, 2 unread".
func statusText(status string, postponed bool, unread int) string {
	if postponed && status != facts.Cancelled {
		status = "postponed"
	}
	if unread > 0 {
		status += ", " + strconv.Itoa(unread) + " unread"
	}
	return status
}

// weddingArg selects one wedding.
type weddingArg struct {
	cli.NodeFlags
	ID string `arg:"" help:"The wedding's ID, or one of its aliases."`
}

type weddingsShowCmd struct {
	cli.NodeFlags
	ID string `arg:"" help:"The wedding's ID, or one of its aliases. wedding:8 and couple:8 say which kind of ID it is."`
}

func (c weddingsShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	w, _, err := cli.Decode[api.Wedding](node.Response(node.Raw.GetWedding(ctx, c.ID, nil)))
	if err != nil {
		return err
	}
	participants, err := node.API.Participants(ctx, c.ID)
	if err != nil {
		return node.Explain(err)
	}
	recipients, err := visibleTable(ctx, node, c.ID)
	if err != nil {
		return err
	}
	var remarks []api.Remark
	if w.Unread > 0 || slices.ContainsFunc(recipients.Items, func(r api.Recipient) bool { return len(r.Remarks) > 0 }) {
		if remarks, err = node.API.Remarks(ctx, c.ID); err != nil {
			return node.Explain(err)
		}
	}
	if p.JSON {
		return p.Object(struct {
			api.Wedding
			Participants []api.Participant `json:"participants"`
			Recipients   []api.Recipient   `json:"recipients,omitempty"`
			Removed      []api.Recipient   `json:"removed,omitempty"`
			Remarks      []api.Remark      `json:"remarks,omitempty"`
		}{w, participants, recipients.Items, recipients.Removed, remarks})
	}
	p.Say("wedding %s: %s, version %d, changed %s", cli.Plain(w.ID), cli.Plain(statusText(w.Status, w.Postponed, w.Unread)), w.Version, cli.Timestamp(w.ChangedAt))
	if len(w.Aliases) > 0 {
		p.Say("aliases: %s", cli.Plain(strings.Join(w.Aliases, ", ")))
	}
	if ids := explicitIDs(w); len(ids) > 0 {
		p.Say("known as: %s", cli.Plain(strings.Join(ids, ", ")))
	}
	if len(w.Cleared) > 0 {
		p.Say("cleared: %s", cli.Plain(strings.Join(w.Cleared, ", ")))
	}
	return printWeddingSections(p, w, participants, slices.Concat(recipients.Removed, recipients.Items), remarks)
}

// explicitIDs returns the IDs whose kind is known, in the forms wedding:8 and couple:8.
func explicitIDs(w api.Wedding) (all []string) {
	if w.WeddingID != "" {
		all = append(all, event.WeddingName{Kind: event.WeddingID, ID: w.WeddingID}.String())
	}
	for _, id := range w.CoupleIDs {
		all = append(all, event.WeddingName{Kind: event.CoupleID, ID: id}.String())
	}
	return all
}

func printWeddingSections(p cli.Printer, w api.Wedding, participants []api.Participant, recipients []api.Recipient, remarks []api.Remark) error {
	return cmp.Or(
		cli.Section(p, slices.Sorted(maps.Keys(w.Facts)), []string{"fact", "value", "previous", "source", "at"}, func(name string) []string {
			f := w.Facts[name]
			if name == facts.Schedule { // it has its own table
				return []string{name, countOf(len(w.RunSheet.Items), "item", "items"), "", f.Source, cli.Timestamp(f.At)}
			}
			return []string{name, factText(f.Value), factText(f.Previous), f.Source, cli.Timestamp(f.At)}
		}),
		printRunSheet(p, w.RunSheet),
		cli.Section(p, w.Bookings, []string{"booking", "status", "participant"}, func(b api.Booking) []string {
			return []string{b.ID, b.Status, b.Participant}
		}),
		cli.Section(p, participants, []string{"participant", "role", "name", "owner", "channels"}, func(p api.Participant) []string {
			return []string{p.ID, p.Role, p.Name, facts.Owner(p.Owner).String(), strings.Join(p.Channels, ", ")}
		}),
		cli.Section(p, w.Conflicts, []string{"conflict", "kind", "value", "source", "other value", "other source", "participant"}, func(c api.Conflict) []string {
			return []string{c.Fact, c.Kind, cli.Short(c.Value, 60), c.Source, cli.Short(c.OtherValue, 60), c.OtherSource, c.Participant}
		}),
		cli.Section(p, w.Problems, []string{"problem", "kind", "source", "at", "detail"}, func(p api.FactProblem) []string {
			return []string{p.Fact, p.Kind, p.Source, cli.Timestamp(p.At), p.Detail}
		}),
		printRecipients(p, recipients),
		cli.Section(p, remarks, remarkHead(), remarkRow),
	)
}

// factText returns a fact's value for a table. A string loses its quotes.
func factText(value json.RawMessage) string {
	return cli.Short(input.PlainValue(value), 60)
}
