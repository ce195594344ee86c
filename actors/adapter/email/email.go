// Package email sends mail and calendar invitations over SMTP, and reads replies, bounces and the mail providers' reports.
package email

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html/template"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/notice"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/address"
	"github.com/wedsync/wedsync/actors/event"
)

func init() { contract.Register(newEmail()) }

// email sends mail by SMTP (RFC 5321). If an event has the wedding's time, the mail includes a calendar
// invitation (RFC 5545, 5546 and 6047). Its webhooks are bounces and replies.
type email struct {
	desc contract.Description
	html *template.Template
}

var (
	_ contract.Digester   = (*emailConn)(nil)
	_ contract.Adapter    = (*email)(nil)
	_ contract.Addresser  = (*email)(nil)
	_ contract.Connection = (*emailConn)(nil)

	_ contract.Exchanger   = (*emailConn)(nil)
	_ contract.Multicaster = (*emailConn)(nil)
	_ contract.Renewer     = (*emailConn)(nil)
	_ contract.Warner      = (*emailConn)(nil)
)

const maxSubject = 200 // characters

// emailTimeout allows for the minutes that a server may take to accept a message after receiving it. Until
// the message has been transmitted, the shorter delivery.SenderConfig.CallTimeout applies.
const emailTimeout = 12 * time.Minute

func newEmail() *email {
	return &email{
		html: newEmailTemplate(),
		desc: contract.Description{
			Vendor:   "email",
			Name:     "E-mail",
			Icon:     contract.Icon{Color: "#3b6fd4", Picture: "M4 6.500h16v11H4zM4 7l8 6 8-6"},
			Category: event.EmailService,
			Reach:    contract.Reach{Kind: "email", Name: "Email", Address: contract.AddressEmail, Setting: "to", Rank: 10, Weddings: 25},
			Documented: "SMTP in RFC 5321, reply codes in RFC 5321 4.2 and RFC 3463, invitations in RFC 5545, " +
				"5546 and 6047; any mail server.",
			Receives: []string{contract.TypeDeliveryStatus},
			Settings: slices.Concat([]contract.Field{
				{Name: "host", Label: "SMTP server", Required: true, Example: "smtp.example.com", Help: "the host name of the outgoing mail server"},
				{Name: "port", Label: "Port", Default: "587", Help: "usually 587 for starttls and 465 for implicit TLS"},
				{Name: "tls", Label: "Encryption", Default: "starttls", Help: "use starttls or implicit; none is only for test servers"},
				{Name: "username", Label: "User name", Help: "leave empty if the server does not require authentication"},
				{Name: "from", Label: "From", Required: true, Example: "Weddings <weddings@example.com>", Help: "the sender's address, with or without a name"},
				{Name: "to", Label: "To", Required: true, Example: "Amélie <amelie@example.com>, jonas@example.com", Help: "the recipients' addresses, separated by commas"},
				notice.LanguageField(),
				notice.TimeZoneField(),
			}, brandSettings(), settings.Advanced(oauthSettings()...), mailHookSettings()),
			Secrets: slices.Concat([]contract.Field{{Name: "password", Label: "Password", Help: "the password for the user name"}}, settings.Advanced(oauthSecrets()...), mailHookSecrets()),
			Limits:  event.Limits{Timeout: event.Duration(emailTimeout), WebhooksPerHour: 100_000},
			Samples: sample.Events(sample.NoticeTypes()...),
		},
	}
}

func (e *email) Describe() contract.Description { return e.desc }

// CheckRecipient accepts an email address, with or without a display name.
func (e *email) CheckRecipient(to string) error {
	_, err := readAddress(to)
	return err
}

// readAddress is like address.ParseEmail, but returns the type that net/mail formats.
func readAddress(text string) (*mail.Address, error) {
	a, err := address.ParseEmail(text)
	if err != nil {
		return nil, err
	}
	unquoted, err := mail.ParseAddress(a.Value)
	if err != nil {
		return nil, fmt.Errorf("%.80q is not an address such as amelie@example.com", text)
	}
	return &mail.Address{Name: a.Name, Address: unquoted.Address}, nil
}

// Connect validates the syntax of the server and the addresses. It does not check that they exist.
func (e *email) Connect(in event.Integration, secrets event.Secrets) (contract.Connection, error) {
	f := settings.Open(&e.desc, in, secrets)
	c := &emailConn{
		email:    e,
		builder:  notice.NewBuilder(notice.ReadLanguage(f), f.TimeZone("time_zone")),
		calendar: calendarSource{id: in.ID, uniqueUID: !in.Created.IsZero()},
		host:     f.Matching("host", `^[A-Za-z0-9._:-]{1,253}$`, "a host name or an IP address"),
		port:     f.Port("port"),
		tls:      f.OneOf("tls", "starttls", "implicit", "none"),
		username: f.Text("username"),
		password: settings.First(f.Secret("password", settings.AnyText)),
		hooks:    readMailHooks(f),
	}
	var sender string
	if from := f.Text("from"); from != "" {
		a, err := readAddress(from)
		if err != nil {
			f.Problem("settings.from", err.Error())
		}
		if c.from = a; a != nil {
			sender = a.Name
		}
	}
	c.brand = readBrand(f, sender)
	if to := f.Text("to"); to != "" {
		list, err := mail.ParseAddressList(to)
		for i := 0; i < len(list) && err == nil; i++ {
			list[i], err = readAddress(list[i].String())
		}
		if err != nil {
			f.Problem("settings.to", fmt.Sprintf("%.200q is not a list of addresses separated by commas", to))
		}
		c.to = list
	}
	signIn := f.OneOf("sign_in", signInPassword, signInMicrosoft, signInGoogle)
	switch {
	case signIn == signInMicrosoft || signIn == signInGoogle:
		c.tokens = mailTokens(f, signIn)
		if c.username == "" && c.from != nil {
			c.username = c.from.Address
		}
	case c.username != "" && c.password.Reveal() == "":
		f.Problem("secrets.password", "is required with a user name")
	case c.username == "" && c.password.Reveal() != "":
		f.Problem("settings.username", "is required with a password")
	}
	return f.Done(c)
}

// emailConn is the email adapter bound to one integration.
type emailConn struct {
	*email
	protocol.Referrer
	hooks    mailHooks
	builder  *notice.Builder
	brand    brand
	calendar calendarSource
	host     string
	port     int
	tls      string
	username string
	password event.Secret
	tokens   *oauth.Tokens // nil unless the connection uses OAuth
	from     *mail.Address
	to       []*mail.Address
}

// Recipients returns the addresses in the "to" setting.
func (c *emailConn) Recipients() []string {
	all := make([]string, len(c.to))
	for i, a := range c.to {
		all[i] = a.Address
	}
	return all
}

// Warnings warns if a recipient is also the sender, because organizers cannot reply to their own invitations.
func (c *emailConn) Warnings() []contract.Problem {
	for _, a := range c.to {
		if strings.EqualFold(a.Address, c.from.Address) {
			return []contract.Problem{{Field: "settings.to", Reason: "is the sender's own address, " + a.Address +
				": calendars do not let you reply to your own invitation, and some discard it; send from another address"}}
		}
	}
	return nil
}

// emailBody is the stored form of a mail. Call adds the recipients.
type emailBody struct {
	Subject  string        `json:"subject"`
	Text     string        `json:"text"`
	HTML     string        `json:"html"`
	Calendar *invitation   `json:"calendar,omitempty"`
	Entries  []*invitation `json:"entries,omitempty"` // replace Calendar in a mail about several weddings
	Thread   string        `json:"thread,omitempty"`  // the same in all mails about one wedding

	Unsubscribe string `json:"unsubscribe,omitempty"`
}

// Encode builds the parts of the mail, including an invitation if the event has the wedding's time.
func (c *emailConn) Encode(ev *event.Event) (json.RawMessage, error) {
	n, p, err := c.builder.Build(ev)
	if err != nil {
		return nil, err
	}
	calendar, err := invite(ev, n, p)
	if err != nil {
		return nil, err
	}
	return c.mail(ev, n, p, calendar)
}

// mail renders a notice as an emailBody.
func (c *emailConn) mail(ev *event.Event, n *notice.Notice, p payload.Object, calendar *invitation, entries ...*invitation) (json.RawMessage, error) {
	b := emailBody{Subject: n.Subject(maxSubject), Text: n.Plain() + "\n", Calendar: calendar, Entries: entries}
	for _, part := range n.Parts() {
		if part.Link != "" && b.Unsubscribe == "" {
			b.Unsubscribe = part.Link + "/unsubscribe"
		}
	}
	page := emailView(n, c.brand, b.Unsubscribe)
	var html bytes.Buffer
	if err := c.html.Execute(&html, page); err != nil {
		return nil, fmt.Errorf("render the HTML for %s: %w", ev.Type, err)
	}
	b.HTML = html.String()
	var stop string
	if b.Unsubscribe != "" {
		stop = page.Stop + n.Words.Colon + b.Unsubscribe
	}
	if signature := plain.Join("\n", c.brand.Name, stop); signature != "" && (n.Leads || stop != "") {
		b.Text += "\n-- \n" + signature + "\n"
	}
	several := slices.ContainsFunc(n.More, func(part *notice.Notice) bool { return part.Wedding != n.Wedding })
	if id := notice.WeddingOf(ev, p); id != "" && !ev.Test && !several { // a reply in a thread is taken to be about its wedding
		b.Thread = protocol.WeddingKey(id)
	}
	raw, err := payload.WriteJSON(b)
	if err != nil {
		return nil, fmt.Errorf("encode the mail for %s: %w", ev.Type, err)
	}
	return raw, nil
}

// Call addresses the mail to the recipient that the mapping names. Without one it uses the current "to"
// setting, even for a delayed or replayed delivery. Message-ID and Date come from the delivery, so they are the
// same on every attempt.
func (c *emailConn) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	var b emailBody
	if err := event.Decode(d.Body, &b); err != nil {
		return nil, fmt.Errorf("the stored body was not written by this adapter: %w", err)
	}
	to := c.to
	if d.Recipient != "" {
		a, err := readAddress(d.Recipient)
		if err != nil {
			return nil, err
		}
		to = []*mail.Address{a}
	}
	domain := c.from.Address[strings.LastIndexByte(c.from.Address, '@')+1:]
	m := &event.Mail{
		Host: c.host, Port: c.port, TLS: c.tls, Username: c.username, Password: c.password,
		From: c.from.String(), MessageID: d.ID + "@" + domain, Date: d.AcceptedAt,
		Subject: b.Subject, Text: b.Text, HTML: b.HTML, Unsubscribe: b.Unsubscribe, Later: d.Later,
		Header: c.referenceHeaders(d),
	}
	if m.Date.IsZero() {
		m.Date = now
	}
	for _, a := range to {
		m.To = append(m.To, a.String())
	}
	if b.Thread != "" {
		m.References = b.Thread + "@" + domain
	}
	if b.Calendar != nil {
		m.Calendar, m.CalMethod = b.Calendar.text(c.calendar, c.from, to), b.Calendar.Method
	}
	if len(b.Entries) > 0 {
		m.Calendar, m.CalMethod = publish(b.Entries, c.calendar, c.from), "PUBLISH"
	}
	return &event.Call{Mail: m}, nil
}

// EncodeDigest implements Digester.
func (c *emailConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	if groups := notice.Batch(events); groups != nil {
		return c.encodeBatch(events, groups)
	}
	n, p, i, err := c.digest(events)
	if err != nil {
		return nil, err
	}
	return c.mail(events[len(events)-1], n, p, i)
}

// digest returns the notice of a digest, its last payload and its invitation. A mail has room for one invitation: the last one
// for the wedding that it opens with, or else the last of all.
func (c *emailConn) digest(events []*event.Event) (*notice.Notice, payload.Object, *invitation, error) {
	n, p, err := c.builder.BuildDigest(events)
	if err != nil {
		return nil, nil, nil, err
	}
	var own, last *invitation
	for _, ev := range events {
		one, p, err := c.builder.Build(ev)
		if err != nil {
			return nil, nil, nil, err
		}
		i, err := invite(ev, one, p)
		switch {
		case err != nil:
			return nil, nil, nil, err
		case i == nil, slices.ContainsFunc(n.Parts(), func(part *notice.Notice) bool { return part.Unchanged && part.Wedding == one.Wedding }):
		case one.Wedding == n.Wedding:
			own = i
		default:
			last = i
		}
	}
	if own != nil && n.Leads {
		own.Description = n.Description()
	}
	return n, p, cmp.Or(own, last), nil
}
