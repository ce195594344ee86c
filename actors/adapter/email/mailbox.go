package email

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event/address"
)

// Most mail in a person's own mailbox is none of wedsync's business. This file decides which is.

// readMailbox reads the IMAP settings, after those for sending.
func (c *emailConn) readMailbox(f *settings.Form, signIn string) {
	box := &contract.Mailbox{
		Address:  c.from.Address,
		Host:     f.Matching("imap_host", hostPattern, "a host name or an IP address"),
		Port:     f.Port("imap_port"),
		TLS:      f.OneOf("imap_tls", "implicit", "starttls", "none"),
		Username: cmp.Or(f.Text("imap_username"), c.username, c.from.Address),
		Password: settings.First(f.Secret("imap_password", settings.AnyText)),
	}
	if box.Host == "" {
		return
	}
	c.mailbox = box
	switch {
	case f.Given("imap_password"):
	case c.tokens != nil:
		c.mailboxTokens = mailboxTokens(c.tokens, signIn)
	case f.Given("password"):
		box.Password = c.password
	case c.username == "": // otherwise the password is reported as missing
		f.Problem("secrets.imap_password", "is required to read the mailbox, because the account sends without a password")
	}
}

// Mailbox returns the mailbox that wedsync reads for the connection, or nil.
func (c *emailConn) Mailbox() *contract.Mailbox { return c.mailbox }

// AcceptsPostedMail reports whether a provider can post inbound mail to the connection's webhook.
func (c *emailConn) AcceptsPostedMail() bool { return len(c.hooks.passwords) > 0 }

// Own reports whether a mail is from the mailbox's owner or from wedsync. probe reports whether wedsync has sent it to the
// sender's own address, where replies go too.
func (c *emailConn) Own(header mail.Header) (own, probe bool) {
	lists := func(field, wanted string) bool {
		return slices.ContainsFunc(addressesIn(header.Get(field)), func(a string) bool { return address.Same(a, wanted) })
	}
	from, err := mail.ParseAddress(header.Get("From"))
	own = err == nil && (address.Same(from.Address, c.from.Address) || address.Same(from.Address, c.mailbox.Username))
	return own, own && header.Get("Auto-Submitted") == "auto-generated" && lists("To", c.from.Address)
}

var (
	// sentID matches the start of the Message-ID of a mail from wedsync, and of its reference.
	sentID = regexp.MustCompile(`dlv_[0-9a-f]{32}`)
	// weddingID matches the ID of a wedding's thread or invitation. The group is its domain.
	weddingID = regexp.MustCompile(`(?:^|<)wedding-[^<>@\s]+@([^<>\s]+)`)
	// mailSystem matches the usual senders of failure notices.
	mailSystem = regexp.MustCompile(`(?i)mailer.?daemon|mail.delivery|post_?master|<>`)
)

// MayAnswer reports whether the header of a mail, or of one of its parts, is a reason to fetch the mail. Failure notices and
// calendar responses say only in their bodies which mail they are about.
func (c *emailConn) MayAnswer(header mail.Header) bool {
	media, params, _ := mime.ParseMediaType(header.Get("Content-Type"))
	switch media {
	case "multipart/report", "message/delivery-status", "message/global-delivery-status", "message/feedback-report", "text/rfc822-headers":
		return true
	case "text/calendar":
		if slices.Contains([]string{"", "REPLY", "COUNTER"}, strings.ToUpper(params["method"])) {
			return true
		}
	}
	subject := (&inboundMail{header: header}).subject()
	fromSystem := mailSystem.MatchString(header.Get("From")) || header.Get("Return-Path") == "<>"
	saysFailed := header.Get("X-Failed-Recipients") != "" || failedSubject.MatchString(subject)
	complains := header.Get("X-HmXmrOriginalRecipient") != "" || strings.HasPrefix(subject, "complaint about message from ")
	return c.inThread(header) || fromSystem || saysFailed || complains
}

// inThread reports whether a header refers to a mail from wedsync.
func (c *emailConn) inThread(header mail.Header) bool {
	ids := header.Get("In-Reply-To") + " " + header.Get("References")
	return sentID.MatchString(ids) || c.namesWedding(ids)
}

// namesWedding reports whether a text has the ID of one of the connection's threads or invitations.
func (c *emailConn) namesWedding(text string) bool {
	return slices.ContainsFunc(weddingID.FindAllStringSubmatch(text, -1), func(match []string) bool {
		return strings.EqualFold(match[1], domainOf(c.from.Address)) || match[1] == "wedsync"
	})
}

// Answers reports whether a whole mail answers or returns one from wedsync.
func (c *emailConn) Answers(raw []byte) bool {
	m, err := readInbound(raw)
	if err != nil {
		return false
	}
	if c.inThread(m.header) {
		return true
	}
	if r := readRSVP(m.first("text/calendar", "application/ics")); r != nil {
		return c.namesWedding(protocol.MainUID(r.Id()))
	}
	text := m.quoting()
	return sentID.MatchString(text) || quotedReference.MatchString(text)
}

// QuotedToken returns the token of the confirmation link in a whole mail, or "". Other services' links may look the same.
func (*emailConn) QuotedToken(raw []byte) string {
	m, err := readInbound(raw)
	if err != nil {
		return ""
	}
	token, _ := m.topic()
	return token
}

// Envelope returns a reply whose text is only the mail's subject. raw is the header as it was sent. The address is empty if the
// mail has no sender.
func (c *emailConn) Envelope(header mail.Header, raw []byte) contract.Signal {
	m := &inboundMail{header: header, head: raw}
	from, verified := m.author(c.hooks.receiver)
	id := sha256.Sum256(fmt.Appendf(nil, "%q", []string{from, header.Get("Message-Id"), header.Get("Date"), m.subject()}))
	return contract.Signal{
		ID: hex.EncodeToString(id[:]), Kind: contract.SignalReply, Address: from, By: from,
		Text: protocol.WithoutLinks(m.subject()), Automatic: m.automatic(), Unverified: !verified,
	}
}

// DecodeMail is like Decode, for a mail from the mailbox.
func (c *emailConn) DecodeMail(raw []byte) (contract.Reception, error) {
	in := &mailReception{conn: c}
	err := in.mail(raw, "", nil)
	return in.Reception, err
}
