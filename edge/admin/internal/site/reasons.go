package site

import (
	"cmp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
)

// Sentence capitalizes the first letter of text.
func Sentence(text string) string {
	r, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(r)) + text[size:]
}

// ReasonText formats a reason for display.
func ReasonText(reason string) string {
	text := strings.ReplaceAll(reason, "http_", "HTTP ")
	if text == reason && !strings.Contains(reason, " ") { // a code such as retries_exhausted
		text = strings.ReplaceAll(reason, "_", " ")
	}
	return Sentence(text)
}

// NotSent explains why wedsync did not send a sample. It returns "" if the vendor was called.
func NotSent(a event.Attempt) string {
	return map[string]string{
		event.ReasonBlocked:      "wedsync does not call private addresses. Enter a public one, or allow this one in delivery.allowPrivate.",
		event.ReasonDisabled:     "A disabled integration cannot send through a shared account. Enable it first.",
		delivery.ReasonProxyDown: "The outgoing proxy of wedsync does not work. Try again later.",
		"account_stopped":        "The shared account is paused or disabled. Resume or enable it first.",
		"account_rate_limit":     "The shared account has reached its rate limit. Try again later.",
		"no_call_slot":           "The node is busy with other calls to vendors. Try again in a moment.",
	}[a.Reason]
}

// TestTitle returns the heading of a test delivery's result.
func TestTitle(a event.Attempt) string {
	if NotSent(a) != "" {
		return "The sample was not sent"
	}
	return cmp.Or(map[string]string{
		"delivered": "The vendor accepted the sample", "pause": "The vendor denied access", "dead": "The vendor rejected the sample",
	}[a.Verdict], "The sample could not be delivered right now")
}

// TestWords explains a vendor's response to a sample, and what to do about it.
func TestWords(a event.Attempt) string {
	if why := NotSent(a); why != "" {
		return why
	}
	took := " after " + FormatDuration(time.Duration(a.Duration)) + "."
	answer := "It responded with " + strconv.Itoa(a.Status)
	if a.Status == 0 {
		answer = "There was no response"
	}
	if a.Verdict == "delivered" {
		return answer + took
	}
	if why := ReasonWords(a.Reason); why != "" {
		return answer + took + " " + why
	}
	if a.Reason != "" {
		answer += " (" + a.Reason + ")"
	}
	switch {
	case a.Status == 401 || a.Status == 403 || a.Verdict == "pause":
		return answer + took + " Check the credentials and their permissions in the vendor's system."
	case a.Status == 404 || a.Status == 410:
		return answer + took + " Check the address: the vendor did not find it."
	case a.Status == 429:
		return answer + took + " The vendor's rate limit was reached. Real deliveries are retried."
	case a.Status >= 500:
		return answer + took + " The error is on the vendor's side. Real deliveries are retried."
	case a.Verdict == "dead":
		return answer + took + " Check that the settings match what the vendor expects."
	}
	return answer + took
}

// ReasonWords explains one of wedsync's own reason codes. It returns "" for a vendor's code.
func ReasonWords(reason string) string {
	return map[string]string{
		event.ReasonTimeout:         "The request timed out. Check the address, and that the vendor's system is running.",
		event.ReasonConnection:      "The connection was refused or interrupted. Check the address, and that the vendor's system is running.",
		event.ReasonClock:           "The vendor rejected the signature's timestamp. Check the clock of the wedsync node.",
		event.ReasonBlocked:         "Private addresses are blocked. Enter a public address, or allow this one in delivery.allowPrivate.",
		event.ReasonMisconfigured:   "The settings are incomplete. The integration's page shows what is missing.",
		event.ReasonExhausted:       "Every attempt failed, although the vendor was up.",
		event.ReasonExpired:         "The delivery exceeded the integration's maximum wait, because the vendor was down or the integration was paused.",
		event.ReasonGivenUp:         "The delivery was given up by hand while it was pending.",
		event.ReasonEncode:          "The event could not be converted to the vendor's format, because a field is missing or has the wrong type.",
		event.ReasonExpression:      "An expression in the mapping failed for this event. Fix the mapping, then replay the delivery.",
		event.ReasonPanic:           "The adapter crashed on this event. This is a bug in wedsync; please report it.",
		event.ReasonOptedOut:        "The recipient has opted out with the vendor. A replay will be rejected too.",
		event.ReasonUnsubscribed:    "The recipient has unsubscribed, so nothing is sent to this address.",
		event.ReasonComplained:      "The recipient has reported a mail as spam, so nothing is sent to this address.",
		event.ReasonBounced:         "The mail came back because the address does not exist. Correct the address.",
		event.ReasonQueueShare:      "This supplier's pending deliveries had filled their share of the queue. Fix the supplier's systems or raise owners.queuePercent, then replay the delivery.",
		event.ReasonCeiling:         "The account's messages for the day, or the agency's share of them, were used up. Replay the delivery after midnight UTC, or after raising the account's limits.perDay.",
		event.ReasonBudget:          "This supplier or agency had used up the day's messages through your accounts. Replay the delivery after midnight UTC, or raise owners.messagesPerDay.",
		event.ReasonUnsupported:     "The vendor does not support this event type.",
		event.ReasonReceiveOnly:     "The integration has no URL, so it only receives webhooks.",
		event.ReasonUnknownName:     "The webhook has a type or a field that the integration does not read. If the vendor has renamed it, set the incoming expression, then replay the webhook.",
		event.ReasonEcho:            "The event came from this same integration.",
		event.ReasonLoop:            "The event was caused by an earlier event that passed through this integration.",
		event.ReasonHops:            "The event is at the end of too long a chain of events.",
		event.ReasonOther:           "The event belongs to another supplier, or this supplier does not work on its wedding.",
		event.ReasonNoWedding:       "The event is for a wedding's participants, but identifies no stored wedding, or its sender does not belong to that wedding.",
		event.ReasonNoParticipant:   "The wedding has no participant whom the mapping selects. Check the roles.",
		event.ReasonSentAsUpdate:    "The event changes the wedding, so its participants get it as an update.",
		event.ReasonErased:          "The wedding's data was erased while the delivery was pending.",
		event.ReasonDigested:        "The update is included in a digest.",
		event.ReasonUnaffected:      "The change did not concern this person, or was part of a delay that they heard of separately.",
		event.ReasonSuperseded:      "A newer update superseded this one.",
		event.ReasonDisabled:        "The integration is disabled.",
		routing.ReasonNoMapping:     "No mapping routes the event to this recipient any more.",
		event.ReasonDeleted:         "The integration was deleted while the delivery was pending.",
		delivery.ReasonBusy:         "All connections of the mail account were in use. If the provider allows more, raise delivery.mailConnections.",
		delivery.ReasonCanceled:     "The request was interrupted because the node stopped.",
		delivery.ReasonDNS:          "The host name could not be resolved. Check the address for typos.",
		delivery.ReasonProxyDown:    "The outgoing proxy of wedsync does not work. An operator must repair it, or correct delivery.proxy.",
		delivery.ReasonProxyRefused: "The outgoing proxy of wedsync does not allow this address. Check it, or ask an operator to allow it.",
		delivery.ReasonTLS:          "The vendor's TLS certificate is not valid. Check the address, and that the certificate has not expired.",
	}[strings.TrimSpace(reason)]
}
