// Package email sends mail by SMTP (RFC 5321), and reads replies, bounces and the mail providers' reports. If an event has
// the wedding's time, the mail includes a calendar invitation (RFC 5545, 5546 and 6047).
package email

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
)

func init() {
	contract.Register(&settings.Addresser{Description: describe(), Read: connect, Check: checkRecipient})
}

var (
	_ contract.Digester    = (*emailConn)(nil)
	_ contract.Exchanger   = (*emailConn)(nil)
	_ contract.Multicaster = (*emailConn)(nil)
	_ contract.Warner      = (*emailConn)(nil)
)

const maxSubject = 200 // characters

const hostPattern = `^[A-Za-z0-9._:-]{1,253}$`

// emailTimeout allows for the minutes that a server may take to accept a message after receiving it. Until
// the message has been transmitted, the shorter delivery.SenderConfig.CallTimeout applies.
const emailTimeout = 12 * time.Minute

func describe() contract.Description {
	return contract.Description{
		Vendor:   "email",
		Name:     "E-mail",
		Icon:     contract.Icon{Color: "#3b6fd4", Picture: "M4 6.500h16v11H4zM4 7l8 6 8-6"},
		Category: event.EmailService,
		Reach:    contract.Reach{Kind: "email", Name: "Email", Address: event.AddressEmail, Setting: "to", Rank: 10, Weddings: 25},
		Documented: "SMTP in RFC 5321, reply codes in RFC 5321 4.2 and RFC 3463, invitations in RFC 5545, " +
			"5546 and 6047; any mail server.",
		Receives: []string{event.TypeDeliveryStatus},
		Settings: slices.Concat([]contract.Field{
			{Name: "host", Label: "SMTP server", Required: true, Example: "smtp.example.com", Help: "the host name of the outgoing mail server"},
			{Name: "port", Label: "Port", Default: "587", Help: "usually 587 for starttls and 465 for implicit TLS"},
			{Name: "tls", Label: "Encryption", Default: "starttls", Help: "use starttls or implicit; none is only for test servers"},
			{Name: "username", Label: "User name", Help: "leave empty if the server does not require authentication"},
			{Name: "from", Label: "From", Required: true, Example: "Weddings <weddings@example.com>", Help: "the sender's address, with or without a name"},
			{Name: "to", Label: "To", Required: true, Example: "Amélie <amelie@example.com>, jonas@example.com", Help: "the recipients' addresses, separated by commas"},
			{Name: "imap_host", Label: "IMAP server", Example: "imap.example.com", Help: "the host name of the incoming mail server; wedsync reads the replies to its mails there"},
			rendering.LanguageField(),
			rendering.TimeZoneField(),
			rendering.PlannerField("shown at the top and the bottom of each mail; the default is the sender's name"),
			{Name: "logo_url", Label: "Logo address", Uncalled: true, Example: "https://example.com/logo.png", Help: "a public PNG or JPEG image for the top of each mail; it is shown 40 pixels high"},
			{Name: "color", Label: "Color", Example: defaultBrandColor, Help: "the color of the button and the top edge, as # and six hexadecimal digits"},
		}, settings.Advanced([]contract.Field{
			{Name: "imap_port", Label: "IMAP port", Default: "993", Help: "usually 993 for implicit TLS and 143 for starttls"},
			{Name: "imap_tls", Label: "IMAP security", Default: "implicit", Help: "use implicit or starttls; none is only for test servers"},
			{Name: "imap_username", Label: "IMAP user name", Help: "set it only if the mailbox has another user name than the SMTP server"},
			{Name: "sign_in", Label: "Sign-in", Default: signInPassword, Help: "use password, or choose microsoft365 or google to sign in with OAuth 2.0"},
			{Name: "client_id", Label: "Client ID", Help: "the ID of the OAuth 2.0 application that is allowed to send mail"},
			{Name: "tenant", Label: "Tenant", Default: "organizations", Help: "the ID or domain of the Microsoft 365 directory that contains the mailbox"},
			{Name: "token_url", Label: "Token address", Help: "the URL that issues access tokens; set it only to use a test server"},
			{
				Name: "inbound_server", Label: "Receiving server", Example: "mx.example.com",
				Help: "the name that the server which receives replies puts first in Authentication-Results, or microsoft365, or mx.sendgrid.net; without it, most calendar replies count only as remarks",
			},
		}...)),
		Secrets: slices.Concat([]contract.Field{{Name: "password", Label: "Password", Help: "the password for the user name"}}, settings.Advanced([]contract.Field{
			{Name: "imap_password", Label: "IMAP password", Help: "set it only if the mailbox has another password than the SMTP server"},
			{Name: "client_secret", Label: "Client secret", Help: "the secret of the OAuth 2.0 application"},
			{Name: "refresh_token", Label: "Refresh token", Help: "the mailbox's refresh token; optional for Microsoft 365 if the application itself has permission to send"},
			{Name: "webhook_password", Label: "Webhook password", Help: "the password in the webhook URL, for Postmark, Amazon SES and inbound mail"},
			{Name: "mailgun_signing_key", Label: "Mailgun signing key", Help: "the HTTP webhook signing key; it verifies Mailgun's bounces"},
			{Name: "sendgrid_verification_key", Label: "SendGrid verification key", Help: "the verification key of the signed event webhook; it verifies SendGrid's bounces"},
		}...)),
		Limits:  event.Limits{Timeout: event.Duration(emailTimeout), WebhooksPerHour: 100_000},
		Samples: sample.Events(sample.NoticeTypes()...),
	}
}

// checkRecipient accepts an email address, with or without a display name.
func checkRecipient(to string) error {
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

// connect validates the syntax of the server and the addresses. It does not check that they exist.
func connect(f *settings.Form, in *event.Integration) contract.Connection {
	c := &emailConn{
		builder:  rendering.NewBuilder(rendering.ReadLanguage(f), f.TimeZone("time_zone")),
		calendar: calendarSource{id: in.ID, uniqueUID: !in.Created.IsZero()},
		host:     f.Matching("host", hostPattern, "a host name or an IP address"),
		port:     f.Port("port"),
		tls:      f.OneOf("tls", "starttls", "implicit", "none"),
		username: f.Text("username"),
		password: settings.First(f.Secret("password", settings.AnyText)),
		hooks:    readMailHooks(f),
	}
	from, _ := readAddress(f.Checked("from", checkRecipient)) // the form has the problem
	c.from = cmp.Or(from, &mail.Address{})
	c.brand = readBrand(f, c.from.Name)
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
		c.grant = c.tokens.Grant()
		c.username = cmp.Or(c.username, c.from.Address)
	case c.username != "" && c.password.Reveal() == "":
		f.Problem("secrets.password", "is required with a user name")
	case c.username == "" && c.password.Reveal() != "":
		f.Problem("settings.username", "is required with a password")
	}
	c.readMailbox(f, signIn)
	return c
}

// domainOf returns what follows the last "@" of an address, or all of it if it has none.
func domainOf(address string) string { return address[strings.LastIndexByte(address, '@')+1:] }

// emailConn is the email adapter bound to one integration.
type emailConn struct {
	protocol.Referrer
	hooks    mailHooks
	builder  *rendering.Builder
	brand    brand
	calendar calendarSource
	host     string
	port     int
	tls      string
	username string
	password event.Secret
	tokens   *oauth.Tokens // nil unless the connection uses OAuth
	grant    event.Secret  // see event.Mail.Grant
	from     *mail.Address
	to       []*mail.Address

	mailbox       *contract.Mailbox // nil unless wedsync reads it
	mailboxTokens *oauth.Tokens     // nil unless the mailbox uses OAuth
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
	ReplyTo  string        `json:"replyTo,omitempty"`

	Unsubscribe string          `json:"unsubscribe,omitempty"`
	Unsaid      protocol.Unsaid `json:"unsaid,omitempty"`
	Edition     edition         `json:"edition,omitzero"`
	Seal        string          `json:"seal,omitempty"` // see seal.labels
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
	return c.mail([]*event.Event{ev}, n, p, calendar)
}

// mail renders the message for some events as an emailBody.
func (c *emailConn) mail(events []*event.Event, n *rendering.Message, p payload.Object, calendar *invitation, entries ...*invitation) (json.RawMessage, error) {
	ev := events[len(events)-1]
	b := emailBody{Subject: n.Subject(maxSubject), Text: n.Plain() + "\n", Calendar: calendar, Entries: entries}
	for _, part := range n.Parts() {
		if part.Link != "" && b.Unsubscribe == "" {
			b.Unsubscribe = part.Link + "/unsubscribe"
		}
	}
	page := emailView(n, c.brand, b.Unsubscribe)
	var html bytes.Buffer
	if err := layout.Execute(&html, page); err != nil {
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
	several := slices.ContainsFunc(n.More, func(part *rendering.Message) bool { return part.Wedding != n.Wedding })
	if id := rendering.WeddingOf(ev, p); id != "" && !ev.Test && !several { // a reply in a thread is taken to be about its wedding
		b.Thread = protocol.WeddingKey(id)
	}
	if to, err := readAddress(n.ReplyTo); err == nil && len(events) == 1 && !ev.Test {
		b.ReplyTo = to.String()
	}
	if ev.Current != nil && !ev.Test { // a fingerprint of another mail could give its verification code away
		b.Seal = sealOf(&b, &page, answerToken(n)).labels()
	}
	b.Unsaid = n.Unsaid(b.Text)
	b.Edition = editionOf(&b, events)
	return payload.WriteJSON(b)
}

// Transcribe returns the subject and the plain text of a stored body.
func (*emailConn) Transcribe(body []byte) (subject, text string, err error) {
	var b emailBody
	err = event.Decode(body, &b)
	return b.Subject, b.Text, err
}

// Call addresses the mail to the recipient that the mapping names. Without one it uses the current "to"
// setting, even for a delayed or replayed delivery. Message-ID and Date are the same on every attempt with the same text.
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
	domain := domainOf(c.from.Address)
	m := &event.Mail{
		Host: c.host, Port: c.port, TLS: c.tls, Username: c.username, Password: c.password, Grant: c.grant,
		From: c.from.String(), MessageID: b.Edition.messageID(d, b.Seal, domain), Date: b.Edition.date(d),
		Subject: b.Subject, Text: b.Text, HTML: b.HTML, Unsubscribe: b.Unsubscribe, Later: d.Later,
		Header: c.referenceHeaders(d), ReplyTo: b.ReplyTo,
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
	if b.Seal != "" {
		m.Header = sealHeaders(m.Header, m.MessageID, m.References)
	}
	if b.Calendar != nil {
		m.Calendar, m.CalMethod = b.Calendar.text(c.calendar, c.from, to), b.Calendar.Method
	}
	if len(b.Entries) > 0 {
		m.Calendar, m.CalMethod = publish(b.Entries, c.calendar, c.from), "PUBLISH"
	}
	return &event.Call{Mail: m}, nil
}

// EncodeDigest implements Digester. A mail about several weddings has the calendar entry that each one's own mail would have.
func (c *emailConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, p, own, err := c.digest(events)
	if err != nil {
		return nil, err
	}
	var entries []*invitation
	for _, group := range rendering.Batch(events) {
		_, _, i, err := c.digest(group)
		if err != nil {
			return nil, err
		}
		own = nil
		if i != nil {
			entries = append(entries, i)
		}
	}
	return c.mail(events, n, p, own, entries...)
}

// digest returns the notice of a digest, its last payload and its invitation. A mail has room for one invitation: the last one
// for the wedding that it opens with, or else the last of all.
func (c *emailConn) digest(events []*event.Event) (*rendering.Message, payload.Object, *invitation, error) {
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
		case i == nil, slices.ContainsFunc(n.Parts(), func(part *rendering.Message) bool { return part.Unchanged && part.Wedding == one.Wedding }):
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
