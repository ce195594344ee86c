package email

import (
	"encoding/json"
	"io"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event/address"
)

// The values of inbound_server for the receivers that do not put their name in Authentication-Results.
const (
	receiverMicrosoft = "microsoft365"
	receiverSendGrid  = "mx.sendgrid.net"
)

// receiverGoogle writes one field, directly above those of the sender.
const receiverGoogle = "mx.google.com"

// headerWords decodes the encoded words of a header field (RFC 2047) in any charset.
var headerWords = &mime.WordDecoder{CharsetReader: func(label string, r io.Reader) (io.Reader, error) {
	data, err := io.ReadAll(r)
	return strings.NewReader(decodeText(data, label)), err
}}

// author returns the mail's From address, or "" if it has none. The address is verified if the receiving server has
// found that its domain has sent the mail.
func (m *inboundMail) author(receiver string) (from string, verified bool) {
	field := decodeText([]byte(m.header.Get("From")), "")
	a, err := (&mail.AddressParser{WordDecoder: headerWords}).Parse(field)
	if err != nil { // the server may have read another address in it
		all := append([]string{""}, mailAddress.FindAllString(field, -1)...)
		a = &mail.Address{Address: all[len(all)-1]}
	}
	parsed, invalid := address.ParseEmail((&mail.Address{Address: a.Address}).String())
	if invalid != nil {
		return "", false
	}
	domain := strings.ToLower(domainOf(parsed.Value))
	return parsed.Value, err == nil && len(m.header["From"]) == 1 && m.results(strings.ToLower(receiver)).prove(domain)
}

// checks are the statements of an Authentication-Results field (RFC 8601), each as lowercase words.
type checks [][]string

// results returns what the receiving server has found. The topmost Authentication-Results field is that server's
// (RFC 8601, section 4.1). SendGrid adds none, so the topmost field of a mail from SendGrid is the sender's own.
func (m *inboundMail) results(receiver string) checks {
	all := authResults(m.header.Get("Authentication-Results"))
	name := strings.Join(all[0][:min(len(all[0]), 1)], "")
	switch bySendGrid := m.provider == providerSendGrid; {
	case receiver == receiverSendGrid && bySendGrid:
		return sendGridResults(m.fields)
	case receiver == "", receiver == receiverSendGrid, bySendGrid && m.fields["dkim"]+m.fields["spf"] != "":
		return nil
	case name == receiver && name != receiverGoogle:
		return m.furtherResults(name, all[1:])
	case name == receiver, receiver == receiverMicrosoft && name == "mx.microsoft.com":
		return all[1:]
	case receiver == receiverMicrosoft && strings.Contains(name, "="):
		return all
	}
	return nil
}

var (
	resultsField  = regexp.MustCompile(`(?im)^Authentication-Results[ \t]*:`)
	receivedField = regexp.MustCompile(`(?im)^Received[ \t]*:`)
)

// furtherResults adds to the checks of the topmost field those that a server has put in fields of their own. The sender's
// fields come after them, so it stops at a Received field, at another server's name and at a failure of DMARC, and
// takes each method from the first field that has it.
func (m *inboundMail) furtherResults(receiver string, found checks) checks {
	top := resultsField.FindIndex(m.head)
	if top == nil {
		return found
	}
	own := m.head[top[0]:]
	if at := receivedField.FindIndex(own); at != nil {
		own = own[:at[0]]
	}
	fields := m.header["Authentication-Results"]
	for _, field := range fields[1:min(len(fields), len(resultsField.FindAllIndex(own, partsRead)))] {
		next := authResults(field)
		if len(next[0]) == 0 || next[0][0] != receiver || found.has("dmarc=fail") {
			break
		}
		found = append(found, slices.DeleteFunc(next[1:], func(words []string) bool {
			method, _, _ := strings.Cut(strings.Join(words, " "), "=")
			return found.has(method + "=")
		})...)
	}
	return found
}

// has reports whether any statement starts with a prefix.
func (c checks) has(prefix string) bool {
	return slices.ContainsFunc(c, func(words []string) bool { return len(words) > 0 && strings.HasPrefix(words[0], prefix) })
}

// sendGridSigner matches one valid signature in a field such as "{@example.com : pass, @example.net : fail}".
var sendGridSigner = regexp.MustCompile(`^ ?[\w.+-]*@([\w.-]+) : pass$`)

// sendGridResults translates the fields of SendGrid's Inbound Parse webhook.
func sendGridResults(fields map[string]string) (all checks) {
	for entry := range strings.SplitSeq(strings.Trim(strings.ToLower(fields["dkim"]), "{} \r\n"), ",") {
		if signer := sendGridSigner.FindStringSubmatch(entry); signer != nil {
			all = append(all, []string{"dkim=pass", "header.d=" + signer[1]})
		}
	}
	var envelope struct{ From string }
	if json.Unmarshal([]byte(fields["envelope"]), &envelope) == nil && strings.EqualFold(fields["spf"], "pass") {
		all = append(all, []string{"spf=pass", "smtp.mailfrom=" + strings.ToLower(envelope.From)})
	}
	return all
}

// googleSigner matches the domain that signs for a Google Workspace domain without a key of its own.
var googleSigner = regexp.MustCompile(`^([a-z0-9-]+)\.[0-9]{8}\.gappssmtp\.com$`)

// prove reports whether a domain has passed DMARC or signed the mail. Google's default signature has hyphens for the
// domain's dots, so it fits several domains, and counts only together with SPF.
func (c checks) prove(domain string) bool {
	signers := c.passed("dkim", "header.d=", "header.i=")
	byGoogle := slices.ContainsFunc(signers, func(signer string) bool {
		name := googleSigner.FindStringSubmatch(signer)
		return len(name) > 1 && name[1] == strings.ReplaceAll(domain, ".", "-")
	})
	return slices.Contains(signers, domain) || slices.Contains(c.passed("dmarc", "header.from="), domain) ||
		byGoogle && slices.Contains(c.passed("spf", "smtp.mailfrom="), domain)
}

// passed returns the domains in the given properties of a method's successful checks.
func (c checks) passed(method string, properties ...string) (domains []string) {
	for _, words := range c {
		for _, word := range words {
			if words[0] == method+"=pass" && slices.ContainsFunc(properties, func(p string) bool { return strings.HasPrefix(word, p) }) {
				_, value, _ := strings.Cut(word, "=")
				domains = append(domains, domainOf(value))
			}
		}
	}
	return domains
}

// authResults splits an Authentication-Results field into statements, and those into lowercase words. It drops comments
// and quoted strings, in which a sender can place any text. There is at least one statement.
func authResults(field string) (statements [][]string) {
	var text strings.Builder
	comments, quoted, escaped := 0, false, false
	for _, r := range strings.ToLower(field) {
		switch {
		case escaped:
			escaped = false
		case r == '\\':
			escaped = true
		case r == '"' && comments == 0:
			quoted = !quoted
			text.WriteRune(r)
		case quoted:
		case r == '(':
			comments++
		case r == ')' && comments > 0:
			comments--
			text.WriteByte(' ')
		case comments == 0:
			text.WriteRune(r)
		}
	}
	for statement := range strings.SplitSeq(text.String(), ";") {
		statements = append(statements, strings.Fields(statement))
	}
	return statements
}
