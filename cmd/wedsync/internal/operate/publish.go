package operate

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/input"
)

// PublishCmd is "wedsync publish".
type PublishCmd struct {
	cli.NodeFlags
	Channel     string    `arg:"" help:"Channel, such as supplier:dashboard:42."`
	Type        string    `arg:"" help:"Event type, such as timeline.updated."`
	Payload     string    `arg:"" optional:"" default:"{}" help:"A JSON object; @FILE reads it from a file, - from standard input."`
	ID          string    `help:"Event ID for deduplication. For ten minutes, the channel ignores a repeat, and refuses a different event with this ID." placeholder:"ID"`
	Wedding     string    `help:"Wedding that the event belongs to. Default: the payload's weddingId or coupleId." placeholder:"ID"`
	Correlation string    `help:"Correlation ID. Default: the event ID." placeholder:"ID"`
	OccurredAt  time.Time `help:"When it happened, in RFC 3339. Default: now." placeholder:"TIME"`

	Also []string      `help:"Additional channel; repeatable. The event is published on all channels or on none." placeholder:"CHANNEL"`
	Wait time.Duration `help:"Wait up to this long until the wedding has the event and all deliveries have finished, and show their status. Needs the scope deliveries:read." placeholder:"DURATION"`
}

// Help returns the details that --help prints.
func (PublishCmd) Help() string {
	return `When the command returns, the event is stored durably in the log.

Examples:

    wedsync publish supplier:dashboard:42 timeline.updated '{"coupleId":"c1","ceremonyTime":"2027-06-12T16:00:00+02:00"}'

    wedsync publish supplier:dashboard:42 timeline.updated @timeline.json

    wedsync publish couple:updates:c1 guest_count.changed '{"coupleId":"c1","guestCount":90}' --also supplier:dashboard:42 --wait 1m`
}

// Run runs the command.
func (c PublishCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	payload, err := readPayload(c.Payload, w.Stdin)
	if err != nil {
		return err
	}
	if len(c.Also) > 0 || c.Wait > 0 {
		return c.follow(ctx, w, p, node, payload)
	}
	body := api.Publication{Type: c.Type, Payload: payload, ID: c.ID, OccurredAt: c.OccurredAt, CorrelationID: c.Correlation, WeddingID: c.Wedding}
	receipt, text, err := cli.Decode[api.Receipt](node.Response(node.Raw.Publish(ctx, c.Channel, body, nil)))
	if err != nil {
		return err
	}
	w.Warn(receipt.Warnings...)
	format := "event %s is in the log at sequence %d"
	if receipt.Duplicate {
		format = "event %s is already in the log at sequence %d"
	}
	return cli.PrintDone(p, fmt.Sprintf(format, receipt.ID, receipt.Seq), text)
}

// follow handles --also and --wait: it publishes on all channels, and optionally waits for the deliveries.
func (c PublishCmd) follow(ctx context.Context, w cli.World, p cli.Printer, node *cli.Client, payload json.RawMessage) error {
	done, err := node.API.Publish(ctx, api.Event{
		Channels: append([]string{c.Channel}, c.Also...), Type: c.Type, Payload: payload,
		ID: c.ID, OccurredAt: c.OccurredAt, CorrelationID: c.Correlation, WeddingID: c.Wedding,
	})
	if err != nil {
		return node.Explain(err)
	}
	w.Warn(done.Warnings...)
	for _, at := range done.Channels {
		p.Note(fmt.Sprintf("event %s is in the log at sequence %d, on %s", done.ID, at.Seq, at.Channel))
	}
	if c.Wait > 0 {
		if err := showProgress(ctx, node, p, done.ID, c.Wait); err != nil {
			return fmt.Errorf("event %s was accepted, so do not publish it again; only --wait failed: %w", done.ID, err)
		}
		return nil
	}
	if p.JSON {
		return p.Line(done)
	}
	return nil
}

// showProgress waits for an event's deliveries and prints their status. It returns an error if any is still pending.
func showProgress(ctx context.Context, node *cli.Client, p cli.Printer, id string, wait time.Duration) error {
	done, err := node.API.Progress(ctx, id, wait)
	if err != nil {
		return node.Explain(err)
	}
	if err := printProgress(p, done); err != nil || done.Settled {
		return err
	}
	return fmt.Errorf("the event or some deliveries are still pending; check again with \"wedsync deliveries event %s --wait 1m\"", done.ID)
}

func printProgress(p cli.Printer, done api.Published) error {
	if p.JSON {
		return p.Line(done)
	}
	if len(done.Deliveries) == 0 {
		p.Say("the event is not routed to any integration")
		return nil
	}
	head := []string{"outcome", "integration", "channel", "attempts", "reason", "last error", "next attempt"}
	err := cli.List(p, done.Deliveries, head, func(d api.Delivery) []string {
		failed := cli.Short(d.Detail, 120)
		if d.LastError != nil {
			failed = strings.TrimSpace(d.LastError.Reason + " " + cli.Short(d.LastError.Detail, 60))
		}
		return []string{d.Outcome, d.Integration, d.Channel, strconv.Itoa(d.Attempts), d.Reason, failed, cli.Timestamp(d.NextAttempt)}
	})
	for _, d := range done.Deliveries {
		if h := d.Hold; h != nil {
			printHold(p, d.Integration, h)
		}
	}
	return err
}

// printHold says why a delivery to an integration waits.
func printHold(p cli.Printer, integration string, h *api.Hold) {
	period := "since " + cli.Timestamp(h.Since)
	if !h.Until.IsZero() {
		period += ", until " + cli.Timestamp(h.Until)
	}
	p.Say("%s waits %s (%s): %s; released by: %s", integration, period, h.Reason, cli.Plain(h.Detail), h.Remedy)
}

// readRaw returns the contents of a file for "@name", standard input for "-", and otherwise the argument
// itself.
func readRaw(argument string, stdin io.Reader) ([]byte, error) {
	name, isFile := strings.CutPrefix(argument, "@")
	if isFile || argument == "-" {
		return cli.ReadFile(name, stdin)
	}
	return []byte(argument), nil
}

// readArgument decodes the result of readRaw as text, and trims white space.
func readArgument(argument string, stdin io.Reader) ([]byte, error) {
	raw, err := readRaw(argument, stdin)
	if err != nil {
		return nil, err
	}
	text, err := input.Text(raw)
	if err != nil {
		return nil, cli.Usagef("%s: %w", argument, err)
	}
	return bytes.TrimSpace(text), nil
}

// readPayload reads an argument that must be valid JSON.
func readPayload(text string, stdin io.Reader) (json.RawMessage, error) {
	payload, err := readArgument(text, stdin)
	if err != nil {
		return nil, err
	}
	if err := input.CheckJSON(payload); err != nil {
		return nil, cli.Usagef("the payload is not JSON: %w", err)
	}
	return payload, nil
}
