package operate

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/input"
)

type integrationsPreviewCmd struct {
	integrationArg
	Channel string `arg:"" help:"Channel, such as supplier:dashboard:42."`
	Type    string `arg:"" optional:"" help:"Event type, such as timeline.updated."`
	Payload string `arg:"" optional:"" help:"A JSON object; @FILE reads it from a file, - from standard input. Default: the example of a custom type, or {}."`
	Seq     uint64 `help:"Preview the stored event with this sequence number, instead of a type and payload." placeholder:"SEQ"`
	Source  string `help:"Source of the event. Default: api." placeholder:"SOURCE"`
}

func (integrationsPreviewCmd) Help() string {
	return `Secrets and values derived from them, such as signatures, are masked. Examples:

    wedsync integrations preview alices-crm supplier:dashboard:42 timeline.updated '{"coupleId":"c1"}'

    wedsync integrations preview alices-crm supplier:dashboard:42 --seq 1234`
}

func (c integrationsPreviewCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	if (c.Type == "") == (c.Seq == 0) || c.Seq > 0 && c.Payload != "" {
		return cli.Usage(errors.New("pass either an event type with an optional payload, or --seq"))
	}
	ev := api.PreviewedEvent{Channel: c.Channel, Seq: c.Seq, Type: c.Type, Source: c.Source}
	if c.Payload != "" {
		payload, err := readPayload(c.Payload, w.Stdin)
		if err != nil {
			return err
		}
		ev.Payload = payload
	}
	return cli.Render(p, node.Response(node.Raw.PreviewIntegration(ctx, c.ID, ev, nil)), func(preview routing.Preview) error {
		preview.Mapping = mappingNames(ctx, node)(preview.Mapping)
		showPreview(p, preview)
		return nil
	})
}

func showPreview(p cli.Printer, v routing.Preview) {
	switch {
	case !v.Sends && v.Mapping == "":
		p.Say("not sent: %s (%s)", cli.Plain(v.Detail), v.Reason)
	case !v.Sends:
		p.Say("not sent: %s (%s), mapping %s", cli.Plain(v.Detail), v.Reason, v.Mapping)
	default:
		p.Say("sent by mapping %s", v.Mapping)
		if v.Detail != "" {
			p.Say("%s", cli.Plain(v.Detail))
		}
	}
	for _, channel := range v.Channels {
		p.Say("published on %s", channel)
	}
	if r := v.Request; r != nil {
		p.Say("\n%s %s", r.Method, cli.Plain(r.URL))
		for _, name := range slices.Sorted(maps.Keys(r.Header)) {
			p.Say("%s: %s", name, cli.Plain(strings.Join(r.Header[name], ", ")))
		}
		p.Say("\n%s", lines(input.Indent(r.Body)))
	}
	if m := v.Mail; m != nil {
		p.Say("\nmail through %s", cli.Plain(m.Server))
		for _, name := range slices.Sorted(maps.Keys(m.Header)) {
			p.Say("%s: %s", name, cli.Plain(m.Header[name]))
		}
		p.Say("\n%s", lines(m.Text))
		if m.Calendar != "" {
			p.Say("%s", lines(m.Calendar))
		}
	}
}

// lines applies plain to each line of text.
func lines(text string) string {
	return strings.Join(cli.Convert(strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n"), cli.Plain), "\n")
}
