package protocol

import (
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
)

// Attachment is a file in an incoming message. The file itself stays at the vendor.
type Attachment struct {
	ID        string `json:"id,omitempty"`
	URL       string `json:"url,omitempty"` // fetching it may need the vendor's credentials
	Name      string `json:"name,omitempty"`
	MediaType string `json:"mediaType,omitempty"`
	Voice     bool   `json:"voice,omitempty"` // a voice note
}

// ReadButton reads the payload of a button that confirms or declines.
func ReadButton(payload string) (s contract.Signal, ok bool) {
	action, token, found := strings.Cut(payload, ":")
	s = contract.Signal{Kind: contract.SignalButton, Token: token, Declined: action == "decline"}
	return s, found && (action == "confirm" || s.Declined)
}

// CheckChallenge returns the reason why a challenge is not safe to echo, or "".
func CheckChallenge(s string) string {
	const maxChallenge = 512 // size of a verification challenge; if exceeded: webhook_undecodable
	if s == "" || len(s) > maxChallenge {
		return "must be 1 to 512 bytes long"
	}
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' || strings.ContainsRune(`<>&"'`, r) }) {
		return "contains a character that is not allowed in a challenge"
	}
	return ""
}

// UnixTime converts Unix seconds to a time. It returns the zero time, which means now, if seconds is not
// positive or the year is too large for JSON.
func UnixTime(seconds int64) time.Time {
	const year10000 = 253402300800
	if seconds <= 0 || seconds >= year10000 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// SecondsText parses a string of Unix seconds. On failure it returns the zero time, which means now.
func SecondsText(s string) time.Time {
	seconds, _ := strconv.ParseInt(s, 10, 64) // after an error it is outside the range of UnixTime
	return UnixTime(seconds)
}
