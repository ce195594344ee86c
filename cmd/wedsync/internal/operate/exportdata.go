package operate

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"html/template"
	"os"
	"path/filepath"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
	api "github.com/wedsync/wedsync/edge/client"
)

// ExportDataCmd is "wedsync export-data".
type ExportDataCmd struct {
	cli.NodeFlags
	subjectFlags
	Output string `short:"o" help:"New file to write: an HTML page if the name ends in .html, otherwise JSON. Default: JSON on standard output." placeholder:"FILE"`
}

// Help returns the details that --help prints.
func (ExportDataCmd) Help() string {
	return `Exports the data that "wedsync erase" would remove; docs/reference/personal-data.md lists the exceptions. The
HTML page is a single file that works offline in any browser. The export includes what other people wrote to or
about the couple or person, so review it before you hand it over.`
}

// Run runs the command.
func (c ExportDataCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer, w cli.World) error {
	if err := c.check(); err != nil {
		return err
	}
	if _, err := os.Lstat(c.Output); c.Output != "" && err == nil {
		return cli.Usagef("--output %s already exists; choose a new file name", c.Output)
	}
	node.SetTimeout(eraseWait)
	export := func() (any, error) {
		if c.Person != "" {
			return node.Raw.ExportPerson(ctx, api.ExportPersonInputBody{Person: c.Person}, nil)
		}
		return node.Raw.ExportWedding(ctx, c.Wedding, nil)
	}
	stop := cli.PrintElapsed(w.Stderr)
	_, text, err := cli.Decode[struct{}](node.Response(export()))
	stop()
	if err != nil {
		return err
	}
	if c.Output == "" {
		return p.Object(text)
	}
	var out bytes.Buffer
	if strings.EqualFold(filepath.Ext(c.Output), ".html") {
		err = dataPage(&out, text)
	} else {
		err = json.Indent(&out, text, "", "  ")
	}
	if err != nil {
		return err
	}
	if err := file.Create(c.Output, out.Bytes()); err != nil {
		return err
	}
	return p.Result(map[string]string{"file": c.Output}, "wrote %s with all data stored about %s", c.Output, c.subjectFlags)
}

//go:embed exportdata.html
var dataPageText string

// dataKinds lists the sections of the page, in order.
var dataKinds = []struct{ Kind, Title, About string }{
	{"weddings", "Weddings", "The facts of your wedding, its history and unsent changes, who works on it and who was notified; or where a wedding mentions you."},
	{"events", "Messages and changes", "Updates about you, such as timelines, guest counts and messages."},
	{"deliveries", "Waiting to be sent", "Updates that have not been sent to suppliers yet."},
	{"deadLetters", "Not delivered", "Updates that could not be delivered. We keep them so that we can try again."},
	{"clients", "Profiles", "The supplier systems that received your profile. We do not store the profile itself."},
	{"contacts", "Contact details", "Your name and the addresses at which you are notified."},
	{"calendars", "Calendars", "Your wedding in the calendars of your suppliers and in your own."},
	{"portal", "Portal access", "Links, sessions and calendar subscriptions that involve you, and addresses that you were asked to confirm."},
	{"outcomes", "Delivered to suppliers", "Each update that was sent, its recipient and the result."},
	{"destinations", "Messages sent to the address", "Each attempt to send a message to this address."},
	{"calls", "Delivery attempts", "Each attempt to send an update to a supplier's system."},
	{"messages", "Messages sent", "The messages that were sent to you or about you. Only those to you have their text."},
	{"receipts", "Receipts", "Delivery and read receipts from messaging services."},
	{"confirmations", "Questions and answers", "When people were asked to confirm a change, and how they answered."},
	{"records", "Records", "Recent deliveries and actions that have not reached our reporting database yet."},
	{"audit", "Actions", "Actions in the system that involved your data."},
	{"integrations", "Connections", "Connected systems whose settings mention you."},
	{"mappings", "Rules", "Routing rules that mention you."},
	{"keys", "Access keys", "Access keys that mention you."},
	{"settings", "Settings", "Settings that send the planner's messages to your address."},
}

// dataPage renders the API's JSON response as an HTML page.
func dataPage(out *bytes.Buffer, text []byte) error {
	var data struct {
		Of, At    string
		Data      map[string][]any
		Elsewhere []struct{ What, Until string }
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber() // keep every digit of a long numeric ID
	if err := d.Decode(&data); err != nil {
		return err
	}
	page, err := template.New("page").Funcs(template.FuncMap{
		"kinds":  func() any { return dataKinds },
		"fields": func(v any) map[string]any { m, _ := v.(map[string]any); return m },
		"items":  func(v any) []any { l, _ := v.([]any); return l },
	}).Parse(dataPageText)
	if err != nil {
		return err
	}
	return page.Execute(out, data)
}
