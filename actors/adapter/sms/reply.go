package sms

import (
	"regexp"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
)

// smsQuotation matches a quotation. A phone sends a reaction as a text that quotes the whole message.
var smsQuotation = regexp.MustCompile(`(?s)[“„«"].*[”“»"]`)

// smsReaction matches the words with which phones begin a reaction, in the languages of our messages.
var smsReaction = regexp.MustCompile(`(?i)^(?:liked|loved|disliked|laughed at|emphasi[sz]ed|questioned|(?:reacted|removed an?) .{1,24}|` +
	`[\p{So}\p{Sk}\p{Mn}\p{Cf}\s]+(?:to|à|zu|a)|(?:a )?(?:aim|ador)[ée]|gefällt(?: mir)?|le (?:gust|encant)[aó]|ha (?:aggiunto|messo)(?: .{1,24})?)[\s\pZ:]*$`)

// signals returns what an incoming message means. A word can mean two things: YES opts in and may confirm, and whoever
// opts out with CANCEL may have meant the booking.
func (p *smsMessagePayload) signals(form payload.Object) (all []contract.Signal) {
	if kind := smsConsent(form); kind != 0 {
		all = append(all, contract.Signal{ID: p.MessageID, Kind: kind, Address: p.From})
		if protocol.IsKeyword(p.Text, "STOP", "STOPALL", "UNSUBSCRIBE", "OPTOUT", "START", "UNSTOP") {
			return all
		}
	}
	if text := protocol.Words(withoutQuotation(p.Text), p.Attachments); text != "" {
		all = append(all, contract.Signal{ID: p.MessageID + ":reply", Kind: contract.SignalReply, Address: p.From, Text: text, Token: protocol.TokenIn(p.Text)})
	}
	return all
}

// withoutQuotation removes our own message from a reaction. It leaves other words in quotation marks alone.
func withoutQuotation(text string) string {
	at := smsQuotation.FindStringIndex(text)
	if len(at) < 2 || protocol.TokenIn(text[at[0]:at[1]]) == "" && !smsReaction.MatchString(text[:at[0]]) {
		return text
	}
	return strings.TrimSpace(text[:at[0]] + "“…”" + text[at[1]:])
}
