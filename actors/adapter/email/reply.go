package email

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/mail"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event/address"
)

// reply reads a mail that is not a report from a mail system.
func (in *mailReception) reply(m *inboundMail) {
	from, verified := m.author(in.conn.hooks.receiver)
	switch {
	case from == "":
		in.ignore("a mail has no sender's address; check that the provider posts the whole raw mail")
		return
	case address.Same(from, in.conn.from.Address) && m.header.Get("Auto-Submitted") != "":
		return // a mail from wedsync that a forwarding rule has brought back
	}
	c := &comparison{names: m.names(in.conn.from.Name, in.conn.brand.Name)}
	c.seal, c.direct = m.original()
	s := contract.Signal{Kind: contract.SignalReply, Address: from, By: from, Unverified: !verified, Proof: c.proof, Direct: c.direct, Names: c.names}
	if r := readRSVP(m.first("text/calendar", "application/ics")); r != nil {
		r.complete(&s, m, c)
	} else {
		s.Text, s.Automatic = m.words(c), m.automatic()
		s.Token, s.UID = m.topic()
		s.At, _ = m.header.Date() // zero means now
		s.ID = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", []string{from, m.header.Get("Message-Id"), m.header.Get("Date"), s.Token, s.Text})))
	}
	if s.Unverified { // a forged copy must not make the real mail a duplicate
		s.ID += " unverified" + s.Proof
	}
	in.Signals = append(in.Signals, s)
}

// words returns what the sender wrote, and mentions attachments. It is never empty. The subject is included unless it
// repeats that of our mail.
func (m *inboundMail) words(c *comparison) string {
	text, subject := c.ownText(m), m.subject()
	if slices.ContainsFunc(m.parts, func(p mailPart) bool { return !p.isBody() && !strings.HasSuffix(p.media, "-signature") }) {
		text = plain.Join("\n", text, "[attachment]")
	}
	if c.hasSubject(subject) {
		subject = ""
	}
	return plain.Join("\n", protocol.WithoutLinks(subject), cmp.Or(text, "[no text of its own]"))
}

func (m *inboundMail) subject() string {
	subject := decodeText([]byte(m.header.Get("Subject")), "")
	if decoded, err := headerWords.DecodeHeader(subject); err == nil {
		subject = decoded
	}
	return plain.Shorten(plain.OneLine(subject), subjectChars)
}

// subjectChars is how much of a subject is read.
const subjectChars = 4000

// names returns the names of the mail's sender and recipients, and the given ones. The longest come first.
func (m *inboundMail) names(all ...string) []string {
	for _, field := range []string{"From", "To"} {
		list, _ := (&mail.AddressParser{WordDecoder: headerWords}).ParseList(decodeText([]byte(m.header.Get(field)), "")) // then it has no names
		for _, a := range list[:min(len(list), namesRead)] {
			all = append(all, plain.OneLine(a.Name))
		}
	}
	slices.SortStableFunc(all, func(a, b string) int { return len(b) - len(a) })
	return slices.DeleteFunc(all, func(name string) bool { return name == "" })
}

// namesRead is how many names of one field are read.
const namesRead = 4

// automaticSubject matches the subjects of the out-of-office replies that no other field marks.
var automaticSubject = regexp.MustCompile(`(?i)^(auto(matic)?[ -]?(reply|response)|out of (the )?office|automatische antwort|abwesenheitsnotiz|` +
	`réponse automatique|respuesta automática|fuera de la oficina|risposta automatica|fuori sede) ?:`)

// automatic reports whether a program has written the mail (RFC 3834), such as an out-of-office reply or a read receipt.
func (m *inboundMail) automatic() bool {
	value := func(name string) string {
		word, _, _ := strings.Cut(m.header.Get(name), ";")
		return strings.ToLower(strings.TrimSpace(word))
	}
	return !slices.Contains([]string{"", "no"}, value("Auto-Submitted")) || value("X-Autoreply")+value("X-Autorespond") != "" ||
		slices.Contains([]string{"auto_reply", "bulk", "junk"}, value("Precedence")) || value("Return-Path") == "<>" ||
		value("Content-Type") == "multipart/report" || automaticSubject.MatchString(m.subject())
}

// threadID matches the ID that all mails about a wedding refer to. It names the wedding as an invitation's UID does.
var threadID = regexp.MustCompile(`<(wedding-[^<>@\s]{1,200}@[^<>\s]{1,253})>`)

// topic returns what names the wedding that a reply is about: the token of the first confirmation link that it quotes, and
// its thread. It returns neither if the links belong to several weddings.
func (m *inboundMail) topic() (token, thread string) {
	for _, p := range m.parts {
		if !p.isBody() {
			continue
		}
		for word := range strings.FieldsSeq(p.text()) {
			found := protocol.TokenIn(word)
			switch wedding, _, _ := strings.Cut(found, "."); {
			case token == "":
				token = found
			case found != "" && !strings.HasPrefix(token, wedding+"."):
				return "", ""
			}
		}
	}
	if id := threadID.FindStringSubmatch(m.header.Get("References") + m.header.Get("In-Reply-To")); id != nil {
		thread = id[1]
	}
	return token, thread
}
