package email

import (
	"cmp"
	_ "embed"
	"html/template"
	"math"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

//go:embed email.html
var emailHTML string

// layout is the layout of a mail. It uses tables and inline styles, because Outlook renders with Word.
var layout = template.Must(template.New("mail").Funcs(template.FuncMap{
	// Outlook ignores max-width, so it gets a table of its own. The template would strip these comments.
	"outlookOpen": func() template.HTML {
		return `<!--[if mso]><table role="presentation" width="600" cellpadding="0" cellspacing="0"><tr><td><![endif]-->`
	},
	"outlookClose": func() template.HTML { return `<!--[if mso]></td></tr></table><![endif]-->` },
}).Parse(emailHTML))

// brand is the planner's appearance in a mail.
type brand struct {
	Name, Logo     string
	Color, OnColor string // a background, and the text on it
	sender         string // the name in From
}

const defaultBrandColor = "#2f4f46"

func readBrand(f *settings.Form, sender string) brand {
	b := brand{
		sender: sender,
		Name:   cmp.Or(rendering.ReadPlanner(f), plain.OneLine(sender)),
		Logo:   f.Address("logo_url"),
		Color:  cmp.Or(f.Matching("color", `^#[0-9a-fA-F]{6}$`, "a color such as "+defaultBrandColor), defaultBrandColor),
	}
	if b.OnColor = "#ffffff"; luminance(b.Color) > 0.179 { // above this, black has the higher contrast
		b.OnColor = "#000000"
	}
	return b
}

// luminance returns the relative luminance of a color such as #2f4f46 (WCAG 2.2).
func luminance(color string) (sum float64) {
	rgb, _ := strconv.ParseUint(strings.TrimPrefix(color, "#"), 16, 32) // Connect reports an invalid color
	for i, weight := range []float64{0.0722, 0.7152, 0.2126} {
		c := float64(rgb>>(8*i)&0xff) / 255
		if c <= 0.04045 {
			sum += weight * c / 12.92
		} else {
			sum += weight * math.Pow((c+0.055)/1.055, 2.4)
		}
	}
	return sum
}

// emailPage is the data of email.html.
type emailPage struct {
	brand
	Language, Subject, Preview string
	ScheduleIs, NotesAre       string
	Cards                      []emailCard
	SentBy, Stop, StopLink     string
}

type emailCard struct {
	Title                 []emailLine // the parts of the title, each with the previous value that follows it
	About, From           string
	Cancels, List, Custom bool
	Todo, Button, Hint    string
	Link                  any      // a string, or a template.URL that is known to be safe
	Text                  []string // the lines of a declared text
	URL, Open             string   // a declared link, and its button
	Lines                 []emailLine
	Schedule              []emailLine
	Notes                 []string
}

type emailLine struct {
	Label, Value, Was string
	Change            event.LineChange // of a line of the schedule
}

func emailView(n *rendering.Message, b brand, unsubscribe string) emailPage {
	w := n.Words
	page := emailPage{
		brand: b, Language: w.Code(), Subject: n.Subject(maxSubject), ScheduleIs: w.Label(payload.Schedule), NotesAre: w.Say("Notes"),
		Stop: w.Say("Unsubscribe"), StopLink: unsubscribe,
	}
	if b.Name != "" {
		page.SentBy = w.Say("Sent by %s", b.Name)
	}
	page.Cards = collect.Map(n.Parts(), emailCardOf)
	page.Preview = plain.Join(" ", page.Cards[0].From, page.Cards[0].Todo)
	return page
}

func emailCardOf(n *rendering.Message) emailCard {
	w := n.Words
	c := emailCard{Title: splitTitle(n), About: plain.Join(" · ", n.Couple, n.Day), From: plain.Sentence(n.From), Cancels: n.Cancels, List: n.List, Todo: n.Todo}
	c.Custom, c.URL, c.Open = n.Custom, n.URL, w.Say("Open")
	if n.Text != "" {
		c.Text = strings.Split(n.Text, "\n")
	}
	switch number := protocol.PhoneNumber(n.Phone); {
	case n.Link != "":
		c.Link, c.Button, c.Todo = n.Link, n.LinkLabel(), n.Prompt()
		isNeeded := !n.Cancels && !n.ToCouple
		if isNeeded && !n.Declined() && !n.ViewOnly {
			c.Hint = w.Say("Can't make it? You can tell us there too.")
		}
	case n.Page != "":
		c.Link, c.Button = n.Page, w.Say("Open the wedding")
	case number != "":
		c.Link, c.Button = template.URL("tel:"+number), w.Say("Call %s", n.Phone) //nolint:gosec // a plus sign and digits
	}
	for _, l := range n.Lines {
		c.Lines = append(c.Lines, emailLine{Label: l.Label, Value: l.Value, Was: strings.TrimSpace(w.Instead("", l.Before))})
	}
	for i, entry := range n.Schedule {
		at, title, timed := strings.Cut(entry, "  ")
		if !timed {
			at, title = "", entry
		}
		c.Schedule = append(c.Schedule, emailLine{Label: at, Value: title, Change: n.Marks[i]})
	}
	if n.Notes != "" {
		c.Notes = strings.Split(n.Notes, "\n")
	}
	return c
}

// splitTitle sets the previous values in a title apart, so that the new ones stand out.
func splitTitle(n *rendering.Message) (parts []emailLine) {
	opens, _, _ := strings.Cut(n.Words.Say("(was %s)"), "%s")
	for rest := n.Title; ; {
		text, after, found := strings.Cut(rest, opens)
		was, after, closed := strings.Cut(after, ")")
		if !found || !closed {
			return append(parts, emailLine{Value: rest})
		}
		parts, rest = append(parts, emailLine{Value: text, Was: opens + was + ")"}), after
	}
}

// UseEventTypes makes the messages follow the product's declarations.
func (c *emailConn) UseEventTypes(types custom.Types) { c.builder.UseEventTypes(types) }
