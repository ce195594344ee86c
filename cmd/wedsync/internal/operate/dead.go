package operate

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/export"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/webhook"
)

// DeadCmd is "wedsync dead".
type DeadCmd struct {
	List    deadListCmd    `cmd:"" default:"withargs" help:"List dead letters, oldest first. Without --integration or --reason, only the first webhook with each unknown name is listed."`
	Show    deadShowCmd    `cmd:"" help:"Show a dead letter with its event, request body and attempts."`
	Preview deadPreviewCmd `cmd:"" help:"Show what the replay of an incoming webhook would publish."`
	Replay  deadReplayCmd  `cmd:"" help:"Send dead letters again, in order and with their original idempotency IDs. Incoming webhooks are published with their original time."`
	Discard deadDiscardCmd `cmd:"" help:"Delete dead letters permanently."`
}

// deadFilter selects dead letters.
type deadFilter struct {
	Integration string `help:"Filter by integration." placeholder:"ID"`
	Vendor      string `help:"Filter by vendor." placeholder:"NAME"`
	Reason      string `help:"Filter by failure reason, such as attempts_exhausted." placeholder:"CODE"`
	Type        string `help:"Filter by event type." placeholder:"TYPE"`
	Channel     string `help:"Filter by channel or channel pattern." placeholder:"PATTERN"`
	periodFlags
}

type deadListCmd struct {
	cli.NodeFlags
	deadFilter
	After uint64 `help:"Start after this sequence number." placeholder:"SEQ"`
	cli.ListFlags
}

func (c deadListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	window, err := c.window(cli.Count(c.After))
	if err != nil {
		return err
	}
	find := func(w cli.Window) (any, error) {
		params := &api.ListDeadLettersParams{
			Integration: c.Integration, Vendor: c.Vendor, Reason: c.Reason, Type: c.Type, Channel: c.Channel,
			Since: w.Since, Until: w.Until, Limit: w.Limit,
		}
		if after, _ := strconv.ParseUint(w.After, 10, 64); after > 0 { // the cursor is a sequence number
			params.After = &after
		}
		return node.Raw.ListDeadLetters(ctx, params)
	}
	head := []string{"seq", "failed", "integration", "type", "channel", "attempts", "reason", "detail"}
	return cli.Search[export.DeadLetter]{Find: find, None: "no dead letters", CSV: export.DeadLetters(), Head: head, Row: func(d export.DeadLetter) []string {
		l := &d.Letter
		return []string{
			cli.Count(d.Seq), cli.Timestamp(l.DiedAt), l.Delivery.Integration, l.Event.Type, l.Event.Channel,
			strconv.Itoa(len(l.Attempts)), l.Reason, cli.Short(l.Detail, 60),
		}
	}}.Show(ctx, node, p, c.ListFlags, window)
}

type deadShowCmd struct {
	cli.NodeFlags
	Seq uint64 `arg:"" help:"Sequence number, as shown by \"wedsync dead\"."`
}

func (c deadShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return node.Response(node.Raw.GetDeadLetter(ctx, c.Seq, nil)).Show(p)
}

type deadPreviewCmd struct {
	cli.NodeFlags
	Seq      uint64 `arg:"" help:"Sequence number, as shown by \"wedsync dead\"."`
	Incoming string `help:"Try this expression in place of the integration's setting; @FILE reads it from a file, - from standard input." placeholder:"EXPRESSION"`
}

func (c deadPreviewCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	expression, err := readArgument(c.Incoming, w.Stdin)
	if err != nil {
		return err
	}
	response := node.Response(node.Raw.PreviewDeadLetter(ctx, c.Seq, api.TriedSettings{Incoming: string(expression)}, nil))
	return cli.Render(p, response, func(preview webhook.WebhookPreview) error {
		for _, ev := range preview.Events {
			p.Say("%s  %s  %s", ev.Channel, ev.Type, cli.Plain(string(ev.Payload)))
		}
		for _, problem := range preview.Problems {
			p.Say("not published: %s", cli.Plain(problem))
		}
		for _, name := range preview.Unknown {
			p.Say("not read: %s", cli.Plain(name))
		}
		return nil
	})
}

type deadReplayCmd struct {
	cli.NodeFlags
	deadFilter
	Seq    []uint64 `arg:"" optional:"" help:"Sequence numbers, as shown by \"wedsync dead\"."`
	All    bool     `help:"Replay every dead letter that matches the filters, oldest first."`
	DryRun bool     `help:"With --all: list the matches without replaying them."`
}

func (deadReplayCmd) Help() string {
	return `Replay by sequence number, or replay everything that matches the filters:

    wedsync dead replay 17 18
    wedsync dead replay --all --integration=alices-crm --reason=attempts_exhausted --dry-run`
}

func (c deadReplayCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	switch {
	case c.All == (len(c.Seq) > 0):
		return cli.Usage(errors.New("pass either sequence numbers or --all with optional filters"))
	case !c.All && (c.deadFilter != deadFilter{} || c.DryRun):
		return cli.Usage(errors.New("filters and --dry-run require --all"))
	case c.All:
		return c.replayAll(ctx, node, p)
	}
	return eachDead(p, c.Seq, "replayed", func(seq uint64) cli.Response { return node.Response(node.Raw.ReplayDeadLetter(ctx, seq, nil)) })
}

const supersededText = "superseded by a newer update to the same recipient"

type deadDiscardCmd struct {
	cli.NodeFlags
	Seq []uint64 `arg:"" help:"Sequence numbers, as shown by \"wedsync dead\"."`
}

func (c deadDiscardCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return eachDead(p, c.Seq, "discarded", func(seq uint64) cli.Response { return node.Done(node.Raw.DiscardDeadLetter(ctx, seq, nil)) })
}

// eachDead applies an action to each dead letter, and stops at the first error. done says what the action has done.
func eachDead(p cli.Printer, seqs []uint64, done string, action func(seq uint64) cli.Response) error {
	for _, seq := range seqs {
		answer, text, err := cli.Decode[deliveries.ReplayedOne](action(seq))
		if err != nil {
			return fmt.Errorf("dead letter %d: %w", seq, err)
		}
		if len(text) == 0 {
			text = fmt.Appendf(nil, `{"seq":%d}`, seq)
		}
		outcome := done
		if answer.Superseded {
			outcome = "skipped (" + supersededText + ")"
		}
		if err := cli.PrintDone(p, fmt.Sprintf("dead letter %d %s", seq, outcome), text); err != nil {
			return err
		}
	}
	return nil
}

// replayAll replays every page of matching dead letters.
func (c deadReplayCmd) replayAll(ctx context.Context, node *cli.Client, p cli.Printer) error {
	window, err := c.window("")
	if err != nil {
		return err
	}
	body := api.ReplayManyInputBody{
		Integration: c.Integration, Vendor: c.Vendor, Reason: c.Reason, Type: c.Type, Channel: c.Channel,
		Since: window.Since, Until: window.Until, DryRun: c.DryRun, Limit: 1000,
	}
	var rows [][]string
	failed, superseded := 0, 0
	for {
		page, text, err := cli.Decode[deliveries.ReplayedMany](node.Response(node.Raw.ReplayDeadLetters(ctx, body, nil)))
		if err != nil {
			return err
		}
		if p.JSON {
			if err := p.Line(text); err != nil {
				return err
			}
		}
		for _, d := range page.Items {
			message := d.Problem
			switch {
			case d.Problem != "":
				failed++
			case d.Superseded:
				message = supersededText
				superseded++
			}
			rows = append(rows, []string{cli.Count(d.Seq), d.Integration, d.Reason, message})
		}
		if page.Next == 0 {
			break
		}
		body.After = page.Next
	}
	if len(rows) > 0 && !p.JSON {
		if err := p.Table([]string{"seq", "integration", "reason", "result"}, rows); err != nil {
			return err
		}
	}
	p.Note(c.summary(len(rows)-failed-superseded, superseded))
	if failed > 0 {
		return fmt.Errorf("%d of %d dead letters could not be replayed and were kept", failed, len(rows))
	}
	return nil
}

func (c deadReplayCmd) summary(sent, superseded int) string {
	text := fmt.Sprint(sent, " replayed")
	if c.DryRun {
		text = fmt.Sprint(sent, " would be replayed")
	}
	if superseded > 0 {
		text += fmt.Sprintf(", %d superseded", superseded)
	}
	return text
}
