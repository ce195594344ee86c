package email

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// lockout is the delay after the server has refused the account. Many servers lock an account after repeated failures.
const lockout = 5 * time.Minute

// quotaWait does not grow, so that a mail leaves soon after a daily quota has ended.
const quotaWait = 15 * time.Minute

// Classify uses the SMTP reply code: 4yz is temporary and 5yz is permanent. A rejection that comes before the
// server knows the recipient applies to every mail, and so does one whose text blames the account.
func (c *emailConn) Classify(_ *event.Delivery, a *event.Answer) contract.Verdict {
	if errors.Is(a.Err, oauth.ErrNoToken) {
		return c.tokens.Verdict(a)
	}
	if a.Err != nil || a.Status == 0 {
		return protocol.NoAnswer()
	}
	v := contract.Verdict{Reason: "smtp_" + strconv.Itoa(a.Status), Detail: protocol.Detail(string(a.Body), c.password.Reveal())}
	v.Detail = strings.ReplaceAll(v.Detail, ">: "+strconv.Itoa(a.Status)+" ", ">: ") // a reply to RCPT TO has the code of the reason
	text := c.withoutRecipients(v.Detail)
	switch s := a.Status; {
	case s >= 200 && s < 300:
		if len(a.Left) == 0 {
			v.Detail = ""
		}
		return contract.Verdict{Kind: contract.KindDelivered, Left: a.Left, Detail: v.Detail}
	case s != 421 && refusesAccount(ownWords(text)):
		v.Kind, v.RetryAfter, v.Detail = contract.KindPause, lockout, text
	case statesRateLimit(ownWords(v.Detail)):
		v.Kind, v.RetryAfter, v.Throttled = contract.KindRetry, time.Second, true
	case s < 500 && (a.General || s == 421):
		v.Kind, v.Fault = contract.KindRetry, true
	case !a.General && statesQuota(v.Detail): // it may be the recipient's, so others need not wait
		v.Kind, v.RetryAfter = contract.KindRetry, quotaWait
	case s < 500: // the mailbox is full or busy, or the server is greylisting: back off exponentially
		v.Kind, v.RetryAfter, v.Growth = contract.KindRetry, time.Second, 2
	case a.General, s == 530, s == 534, s == 535, s == 538: // the server rejects the credentials, the encryption or the sender
		v.Kind, v.RetryAfter, v.Detail = contract.KindPause, lockout, text
	default:
		v.Kind = contract.KindDead
	}
	return v
}

// BlamesAccount reports whether a reply is about the account, or reports an error of the server itself.
func (*emailConn) BlamesAccount(v contract.Verdict) bool {
	if v.Kind == contract.KindPause {
		return !relayDenied.MatchString(v.Detail)
	}
	toRecipient := strings.HasPrefix(v.Detail, "<") // a reply to RCPT TO begins with the address
	return v.Reason == "smtp_451" && !toRecipient && !aboutMessage.MatchString(v.Detail)
}

// BlamesAddress reports whether a refusal says that the recipient's mailbox is unknown or full, or cannot be addressed.
func (*emailConn) BlamesAddress(v contract.Verdict) bool {
	return protocol.DeadAddress(v.Detail) || fullMailbox.MatchString(v.Detail) || strings.Contains(v.Detail, "no SMTPUTF8")
}

// fullMailbox omits the words about rates and quotas, which servers also use for the sender's limits.
var fullMailbox = regexp.MustCompile(`(?i)(?:^|\s)[45]\.2\.2(?:$|\s)|mailbox (?:is )?full`)

// relayDenied matches a refusal that usually means a missing login, but that a recipient's former mail host sends too.
var relayDenied = regexp.MustCompile(`(?i)Relay access denied`)

// quotation matches the reply of the recipient's mail host, which a relay that verifies addresses appends to its own.
var quotation = regexp.MustCompile(`(?i)(?:\bsaid|refused to talk to me|(?:undeliverable|unverified) address|\bResponse|Remote server returned):? .*`)

// ownWords returns a reply without what it quotes from another server.
func ownWords(text string) string { return quotation.ReplaceAllString(text, "") }

var (
	// rateLimit matches the replies that state a limit on the rate of mails.
	rateLimit = regexp.MustCompile(`(?i)` + strings.Join([]string{
		`too (?:many (?:e-?mails|mails|messages|requests)|much mail)`,
		`rate[- ]?limit|throttl|slow down|sending too (?:fast|quickly)`,
		`(?:sending|submission|message) rate`,
		`(?:mails|messages) per (?:second|minute|hour)`,
		`(?:daily|hourly) (?:\w+ ){0,2}message (?:limit|quota)`,
		`unusual sending activity`, // Zoho's hourly limit
	}, "|"))
	// A quota is a limit on a period or on sending, and not on size.
	limitWord = regexp.MustCompile(`(?i)limit|quota|exceed|too many|\bmax`)
	period    = regexp.MustCompile(`(?i)\b(?:hourly|daily|weekly|monthly|today)|(?:\b(?:per|last|this|each|within) (?:\w+ )?|\d-|/)(?:minute|hour|day)|\b(?:hour|day)s? (?:limit|quota)`)
	onSending = regexp.MustCompile(`(?i)\b(?:send(?:ing|er)?|relay(?:ing)?|submission|outgoing|outbound) (?:\w+ )?(?:limit|quota)`)
	onSize    = regexp.MustCompile(`(?i)size|too (?:large|big)|bytes|storage|disk|(?:^|\s)5\.(?:2\.3|3\.4)(?:$|\s)`)
	// boilerplate matches the phrases that mention recipients even if the limit is the sender's.
	boilerplate = regexp.MustCompile(`(?i)Recipient address rejected|mailbox unavailable|\d+ recipients|recipients per`)
	// aboutRecipient matches the replies whose limit may apply to only one recipient or domain.
	aboutRecipient = regexp.MustCompile(`(?i)(?:^|\s)[45]\.2\.[12]|recipient|mailbox|receiv|destination|spam|similar|` +
		`\b(?:to|for) (?:<?@|(?:th(?:e|is|at) )?(?:same )?(?:user|address|domain)|[\w-]+\.[a-z]{2})`)
	// aboutMessage matches the temporary refusals that may depend on the recipient or the text (RFC 3463, section 3).
	aboutMessage = regexp.MustCompile(`(?i)(?:^|\s)4\.[1267]\.|gr[ae]ylist|spam|content|recipient|mailbox`)
)

// statesRateLimit reports whether a reply states a rate limit that may be the account's.
func statesRateLimit(text string) bool {
	text = mailAddress.ReplaceAllString(text, "@") // an address may contain any word
	limited := rateLimit.MatchString(text) || statesQuota(text)
	return limited && !aboutRecipient.MatchString(boilerplate.ReplaceAllString(text, ""))
}

// statesQuota reports whether a reply states a limit on the number of mails in a period.
func statesQuota(text string) bool {
	text = mailAddress.ReplaceAllString(text, "@")
	if onSize.MatchString(text) || fullMailbox.MatchString(text) {
		return false
	}
	return onSending.MatchString(text) || limitWord.MatchString(text) && period.MatchString(text)
}

// accountRefusal matches the replies that concern the account's quota or its sender. Servers send them as late as after
// the message, and often with a general status code, so the text counts too.
var accountRefusal = regexp.MustCompile(`(?i)` + strings.Join([]string{
	`(?:^|\s)5\.(?:1\.[78]|1\.90|2\.252|4\.5|7\.60|7\.23[23]|7\.70[58]|7\.750)(?:$|\s)`, // RFC 3463, Gmail and Microsoft 365
	`Submission\.Exception:\w*(?:Quota|SendAsDenied|OutboundSpam)`,                      // Microsoft 365
	`(?:daily|hourly) (?:\w+ ){0,2}(?:sending|relay) (?:limit|quota)`,                   // Gmail
	`Daily message quota exceeded|address is not verified|sending (?:paused|suspended)`, // Amazon SES
	`verified Sender Identity`,                                         // SendGrid
	`Domain \S+ is not allowed to send`,                                // Mailgun
	`Sender address rejected|Client host rejected|Relay access denied`, // Postfix
}, "|"))

// refusesAccount reports whether a reply, without its recipients, would be the same for every mail.
func refusesAccount(text string) bool {
	// In its sandbox, Amazon SES refuses an unverified recipient with the same words as an unverified sender.
	if _, identities, listed := strings.Cut(text, "failed the check"); listed {
		return mailAddress.MatchString(identities)
	}
	return accountRefusal.MatchString(text)
}

var mailAddress = regexp.MustCompile(`[^\s<>,;:]+@[^\s<>,;:]*[^\s<>,;:.]`)

// withoutRecipients replaces each address in a reply, except the sender's. The reason for a pause outlives the mail.
func (c *emailConn) withoutRecipients(text string) string {
	return plain.Clip(mailAddress.ReplaceAllStringFunc(text, func(address string) string {
		if strings.EqualFold(address, c.from.Address) {
			return address
		}
		return "recipient"
	}), protocol.MaxDetail)
}
