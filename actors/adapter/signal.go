package adapter

import (
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Signal is a part of a webhook that wedsync acts on before it responds. It never becomes an event, because it may
// hold a token or an answer that the readers of the integration's channel must not see.
type Signal struct {
	ID      string // for deduplication
	Kind    SignalKind
	Address string    // the person's email address or phone number, if known
	At      time.Time // when the person acted; zero means now

	Declined bool   // for an answer
	By       string // for an answer: who gave it
	Token    string // for SignalButton
	UID      string // for SignalCalendar: the invitation's
	Sequence int    // for SignalCalendar: the invitation's

	Reference Reference // for SignalComplaint: the mail

	// Call is the request of a SignalCall. For an answer, it tells the person that the answer was recorded, and may be nil.
	Call *event.Call
}

// SignalKind says what a Signal means.
type SignalKind uint8

// The kinds of signals.
const (
	SignalButton    SignalKind = iota + 1 // somebody has pressed a button to confirm or decline
	SignalCalendar                        // Address has accepted or declined an invitation
	SignalOptOut                          // Address wants no more messages
	SignalOptIn                           // Address wants messages again
	SignalComplaint                       // Address has reported a mail as spam
	SignalCall                            // the vendor needs a request in return
)

// RawReceiver is a Receiver whose webhooks need not be JSON objects. Decode gets the body as it was sent. Its
// credentials may not cover the body, so they cannot verify channel events.
type RawReceiver interface {
	Receiver
	// ReceivesRaw only marks the type.
	ReceivesRaw()
}

// readButton reads the payload of a button that confirms or declines.
func readButton(payload string) (s Signal, ok bool) {
	action, token, found := strings.Cut(payload, ":")
	s = Signal{Kind: SignalButton, Token: token, Declined: action == "decline"}
	return s, found && (action == "confirm" || s.Declined)
}
