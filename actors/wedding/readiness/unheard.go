package readiness

import "time"

// The kinds of Unheard.
const (
	UnheardNoMailbox  = "no_mailbox" // the account neither reads a mailbox nor accepts inbound mail by webhook
	UnheardRedirected = "redirected" // replies go to another address
	UnheardUntested   = "untested"   // no mail has come back yet
	UnheardRefused    = "refused"    // the mailbox's server has refused the sign-in
	UnheardUnread     = "unread"     // the mailbox has not been read lately, or a part of it was skipped
)

// Unheard says why replies, calendar answers and bounces may be missing from the weddings.
type Unheard struct {
	Kind    string    `json:"kind" enum:"no_mailbox,redirected,untested,refused,unread"`
	Account string    `json:"account" doc:"The integration that sends the mails."`
	ReadAt  time.Time `json:"readAt,omitzero" doc:"When its mailbox was last read."`
	Detail  string    `json:"detail"`
	Remedy  string    `json:"remedy"`
}

func (u *Unheard) line() PreflightLine {
	return PreflightLine{Kind: "unheard", Detail: u.Detail, Remedy: u.Remedy}
}
