package email

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// noticeBytes is how much of each part is searched. A notice's words and the returned header come first.
const noticeBytes = 64 << 10

// The traces of notices that have no effect.
const (
	ignoredUnsigned = "a failure notice or complaint quotes no valid " + referenceHeader + "; if it is about a mail from wedsync, " +
		"read it in the mailbox, and make the mail server keep that header and return it"
	ignoredRecipient = "a failure notice or complaint does not say which of the mail's recipients it is about; " +
		"read it in the mailbox, and list the recipients in the mapping so that each gets a separate mail"
	ignoredWording = "a mail system has returned a mail without saying whether it failed; read the notice in the mailbox"
)

func anyOf(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)` + strings.Join(patterns, "|"))
}

// Subjects are matched at their start, because the rest may repeat the subject of our own mail.
var (
	daemonSender  = anyOf(`mailer.?daemon`, `mail.delivery.(?:sub)?system`)
	systemSender  = anyOf(`post_?master`, `no-?reply`, `<>`)
	failedSubject = anyOf(
		`^\W*(?:undeliver|returned mail|failure notice|non.?delivery|mail system error|delivery status notification \(fail)`,
		`^\W*(?:postmaster\W+|delivery notification\W+)?(?:(?:e?mail |message )?delivery (?:has )?|mail )fail`,
		`^\W*(?:unzustellbar|non remis|non recapitabile|no se puede entregar|onbestelbaar)`)
	delayedSubject = anyOf(`^\W*(?:warning|delayed|delivery delayed|(?:mail )?delivery status notification\W+(?:delay|warning))`)
	delayedWords   = anyOf(
		`warning (?:message )?only`, `only a (?:temporary failure )?warning`, `not yet been delivered`, `(?:not|n't) been delivered yet`,
		`(?:message|mail|delivery)(?: to [^.]{1,80})? (?:is|was|has been) (?:delayed|deferred)`, `(?:not|n't) (?:need|have) to resend`,
		`will (?:keep|continue) (?:on )?(?:trying|to try|attempt)`, `will (?:be retried|retry|try again)`, `attempts will continue`,
		`(?:zustellung|nachricht)[^.]{0,60} verzögert`, `(?:remise|distribution)[^.]{0,60} (?:retardée|différée)`,
		`entrega[^.]{0,60} retrasad`, `retrasado la entrega`, `(?:recapito|consegna)[^.]{0,60} ritard`)
	finalWords   = anyOf(`permanent(?:ly| error| fail| fatal)`, `given up`, `will not be retried`)
	arrivedWords = anyOf(`successfully (?:delivered|relayed)`, `(?:was|been) (?:delivered|relayed) (?:to|successfully)`, `delivery was successful`)
	failedWords  = anyOf(
		`(?:not|n't|unable to|n't able to) (?:be )?deliver`, `undeliver`, `did not reach`, `(?:trouble|error) (?:\w+ ){0,5}deliver`,
		`delivery (?:\w+ ){0,5}(?:fail|error|problem)`, `address(?:es|\(es\))? failed`, `(?:was|were|been) (?:rejected|refused|aborted)`, `over quota`, `mailbox (?:is )?full`,
		`nicht zugestellt`, `pas pu être (?:remis|distribué)`, `no se (?:pudo|ha podido) entregar`, `impossibile (?:recapitare|consegnare)`, //nolint:misspell // Italian
		`送信できません`, `配信できません`)
	refusalLine = regexp.MustCompile(`(?m)(?:^|[\s:(\[#])(?:5[0-7][0-9][ :-]|5\.[0-7]\.[0-9]{1,3}(?:$|[\s)\]:,])).*`)
	statusCode  = regexp.MustCompile(`\b5[0-7][0-9][ :-]+#?5\.[0-7]\.[0-9]{1,3}\b`)

	headerStart = regexp.MustCompile(`(?im)^[ \t>]*(?:Received|Return-Path|DKIM-Signature|MIME-Version|` + referenceHeader + `):`)
	summaryLine = regexp.MustCompile(`(?im)^[ \t>]*(?:From|To|Cc|Subject):(?:.*,[ \t\r]*\n)*.*`)
	reportField = regexp.MustCompile(`(?im)^(Final-Recipient|Original-Recipient|Action|Status|Diagnostic-Code)[ \t]*:(.*(?:\n[ \t]+\S.*)*)|^\r?$`)
)

// text returns the start of each part, with HTML reduced to its text.
func (m *inboundMail) text() string {
	var all strings.Builder
	for _, p := range m.parts {
		if all.Len() > 4*noticeBytes || !strings.HasPrefix(p.media, "text/") && !strings.HasPrefix(p.media, "message/") {
			continue
		}
		text := decodeText(p.data[:min(len(p.data), noticeBytes)], p.charset)
		if p.media == "text/html" {
			text = htmlAsText(text)
		}
		all.WriteString(text + "\n\n")
	}
	return all.String()
}

// quoting returns the text of a mail that may quote one of ours. If its parts have no reference, they may be damaged,
// and the body is added as it was sent.
func (m *inboundMail) quoting() string {
	text := m.text()
	if !quotedReference.MatchString(text) {
		text += string(m.content[:min(len(m.content), 4*noticeBytes)])
	}
	return text
}

// notice reads a mail system's report about a mail, and reports whether m is one.
func (in *mailReception) notice(m *inboundMail) bool {
	status := m.first("message/delivery-status", "message/global-delivery-status")
	from, subject := m.header.Get("From"), m.subject()
	fromServer := status != nil || daemonSender.MatchString(from) || m.header.Get("X-Failed-Recipients") != ""
	certain := fromServer || strings.Contains(strings.ToLower(m.header.Get("Content-Type")), "delivery-status")
	// Out-of-office replies are automatic too, and a postmaster may be a person.
	system := systemSender.MatchString(from)
	automatic := system || m.header.Get("Return-Path") == "<>" || strings.HasPrefix(strings.ToLower(m.header.Get("Auto-Submitted")), "auto-")
	certain = certain || automatic && failedSubject.MatchString(subject)
	if !certain && m.first("message/disposition-notification") != nil {
		return false
	}
	text := m.quoting()
	words := text
	if at := headerStart.FindStringIndex(text); at != nil {
		words = text[:at[0]]
	}
	var reports []mailReport
	if status != nil {
		reports = readStatus(string(status.data[:min(len(status.data), noticeBytes)]))
	}
	if len(reports) == 0 {
		reports = readStatus(words)
	}
	var named []string
	for _, r := range reports {
		named = append(named, r.recipient)
	}
	returned := in.conn.findReturned(text, named)
	if !certain && !system && !fromGateway(m, words, returned) {
		return false
	}
	if len(reports) == 0 {
		words = summaryLine.ReplaceAllString(words, "")
		switch failed, known := readWords(m, subject, words); {
		case !certain && (returned == nil || !known):
			return false
		case !known:
			in.ignore(ignoredWording)
		case failed:
			reports = failuresIn(words, addressesIn(m.header.Get("X-Failed-Recipients")), returned)
		}
	}
	for _, r := range reports {
		in.addReturned(r, returned)
	}
	return true
}

// fromGateway reports whether a mail from an unfamiliar sender is a notice. Mail programs do not quote the reference in a
// reply, but a recipient or her colleague may attach our mail, so the words must have a refusal that is about her address.
func fromGateway(m *inboundMail, words string, returned *returnedMail) bool {
	from, _ := m.author("")
	if returned == nil || containsAddress(returned.to, from) {
		return false
	}
	words = summaryLine.ReplaceAllString(words, "")
	namesRecipient := slices.ContainsFunc(addressesIn(words), func(a string) bool { return containsAddress(returned.to, a) })
	return statusCode.MatchString(words) || namesRecipient && refusalLine.MatchString(words)
}

// addReturned adds a report about a returned mail, which is nil if no valid reference was quoted.
func (in *mailReception) addReturned(r mailReport, returned *returnedMail) {
	failed := r.outcome == event.ReasonBounced || r.outcome == reasonRejected
	if returned == nil {
		if failed {
			in.ignore(ignoredUnsigned)
		}
		return
	}
	var forwarded bool
	r.reference = returned.reference
	switch r.recipient, forwarded = returned.recipient(r.recipient); {
	case r.recipient == "" && failed:
		in.ignore(ignoredRecipient)
	case forwarded && failed: // the address itself exists, and where it leads is private
		r.outcome, r.detail = reasonRejected, in.conn.withoutRecipients(r.detail)
	}
	in.add(r)
}

// readStatus reads the fields about each recipient in a delivery report (RFC 3464). It tolerates missing blank lines.
func readStatus(text string) (reports []mailReport) {
	fields := map[string]string{}
	flush := func() {
		r := mailReport{detail: plain.JoinGiven(" ", fields["status"], typedValue(fields["diagnostic-code"]))}
		r.recipient = strings.Trim(typedValue(cmp.Or(fields["original-recipient"], fields["final-recipient"])), "<>")
		action, _, _ := strings.Cut(strings.ToLower(fields["action"]), " ")
		switch action {
		case "delivered":
			r.outcome = outcomeDelivered
		case "failed", "failure", "expired":
			r.outcome = failure(r.detail)
		}
		if action != "" && len(reports) < partsRead {
			reports = append(reports, r)
		}
		clear(fields)
	}
	for _, field := range reportField.FindAllStringSubmatch(text, -1) {
		name := strings.ToLower(field[1])
		if _, repeated := fields[name]; repeated || name == "" && fields["action"] != "" {
			flush()
		}
		if name != "" {
			fields[name] = strings.Join(strings.Fields(field[2]), " ")
		}
	}
	flush()
	return reports
}

// readWords reports whether a notice in words says that a mail has failed. A delay or a success is known, but no failure.
func readWords(m *inboundMail, subject, words string) (failed, known bool) {
	flat := strings.Join(strings.Fields(words), " ")
	final := finalWords.MatchString(flat)
	if delayedSubject.MatchString(subject) || delayedWords.MatchString(flat) && !final {
		return false, true
	}
	failed = final || failedSubject.MatchString(subject) || m.header.Get("X-Failed-Recipients") != ""
	if !failed && arrivedWords.MatchString(flat) {
		return false, true
	}
	saysFailed := failed || failedWords.MatchString(flat)
	failed = saysFailed || refusalLine.MatchString(words) || protocol.DeadAddress(flat)
	return failed, failed
}

// failuresIn returns a report for each recipient that a failure notice lists or mentions, or else one without a recipient.
func failuresIn(words string, listed []string, returned *returnedMail) (reports []mailReport) {
	if len(listed) == 0 {
		listed = addressesIn(words)
	}
	listed = slices.DeleteFunc(listed, func(a string) bool { return returned == nil || !containsAddress(returned.to, a) })
	if len(listed) == 0 {
		listed = []string{""}
	}
	for _, address := range listed {
		about := words
		if len(listed) > 1 { // each recipient's reason follows the address
			_, about, _ = strings.Cut(words, address)
			for _, other := range listed {
				if other != address {
					about, _, _ = strings.Cut(about, other)
				}
			}
		}
		detail := cmp.Or(strings.Trim(refusalLine.FindString(about), " \t\r\n:"), "the mail was returned")
		reports = append(reports, mailReport{recipient: address, outcome: failure(strings.Join(strings.Fields(about), " ")), detail: detail})
	}
	return reports
}

// failure returns the outcome of a mail that has failed for the given reason.
func failure(reason string) string {
	if protocol.DeadAddress(reason) {
		return event.ReasonBounced
	}
	return reasonRejected
}

// typedValue removes the type from a value such as "rfc822; amelie@example.com".
func typedValue(field string) string {
	if _, value, ok := strings.Cut(field, ";"); ok {
		field = value
	}
	return strings.TrimSpace(field)
}
