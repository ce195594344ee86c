package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors"
)

type integrationsPreviewCmd struct {
	integrationArg
	Channel string `arg:"" help:"Channel, such as supplier:dashboard:42."`
	Type    string `arg:"" optional:"" help:"Event type, such as timeline.updated."`
	Payload string `arg:"" optional:"" help:"A JSON object; @FILE reads it from a file, - from standard input. Default: {}."`
	Seq     uint64 `help:"Preview the stored event with this sequence number, instead of a type and payload." placeholder:"SEQ"`
	Source  string `help:"Source of the event. Default: api." placeholder:"SOURCE"`
}

func (integrationsPreviewCmd) Help() string {
	return `Secrets and values derived from them, such as signatures, are masked. Examples:

    wedsync integrations preview alices-crm supplier:dashboard:42 timeline.updated '{"coupleId":"c1"}'

    wedsync integrations preview alices-crm supplier:dashboard:42 --seq 1234`
}

func (c integrationsPreviewCmd) Run(ctx context.Context, node *client, w world, p printer) error {
	if (c.Type == "") == (c.Seq == 0) || c.Seq > 0 && c.Payload != "" {
		return usageError{errors.New("pass either an event type with an optional payload, or --seq")}
	}
	ev := map[string]any{"channel": c.Channel}
	if c.Seq > 0 {
		ev["seq"] = c.Seq
	} else {
		payload, err := readPayload(cmp.Or(c.Payload, "{}"), w.stdin)
		if err != nil {
			return err
		}
		ev["type"], ev["payload"] = c.Type, payload
	}
	if c.Source != "" {
		ev["source"] = c.Source
	}
	return render(ctx, node, p, http.MethodPost, integrationPath(c.ID, "preview"), nil, ev, func(preview actors.Preview) error {
		preview.Mapping = mappingNames(ctx, node)(preview.Mapping)
		showPreview(p, preview)
		return nil
	})
}

func showPreview(p printer, v actors.Preview) {
	switch {
	case !v.Sends && v.Mapping == "":
		p.say("not sent: %s (%s)", plain(v.Detail), v.Reason)
	case !v.Sends:
		p.say("not sent: %s (%s), mapping %s", plain(v.Detail), v.Reason, v.Mapping)
	default:
		p.say("sent by mapping %s", v.Mapping)
		if v.Detail != "" {
			p.say("%s", plain(v.Detail))
		}
	}
	if r := v.Request; r != nil {
		p.say("\n%s %s", r.Method, plain(r.URL))
		for _, name := range slices.Sorted(maps.Keys(r.Header)) {
			p.say("%s: %s", name, plain(strings.Join(r.Header[name], ", ")))
		}
		p.say("\n%s", readable(r.Body))
	}
	if m := v.Mail; m != nil {
		p.say("\nmail through %s", plain(m.Server))
		for _, name := range slices.Sorted(maps.Keys(m.Header)) {
			p.say("%s: %s", name, plain(m.Header[name]))
		}
		p.say("\n%s", lines(m.Text))
		if m.Calendar != "" {
			p.say("%s", lines(m.Calendar))
		}
	}
}

// readable indents a body that is JSON.
func readable(body string) string {
	var out bytes.Buffer
	if json.Indent(&out, []byte(body), "", "  ") != nil {
		return lines(body)
	}
	return lines(out.String())
}

// lines applies plain to each line of text.
func lines(text string) string {
	return strings.Join(convert(strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n"), plain), "\n")
}
