package email

import (
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// meaning is what a type of event says about a mail.
type meaning uint8

const (
	meansNothing      meaning = iota + 1 // the mail is on its way, or the event is not about its delivery
	meansDelivered                       // the recipient's server has accepted it
	meansBounce                          // the address does not work, unless the reason is a busy mailbox
	meansFailure                         // it has failed, and the reason says whether the address works
	meansMaybeFailure                    // likewise if the reason has a final SMTP code; otherwise it is an automatic reply
	meansRejection                       // it has failed, although the address may work
	meansComplaint                       // the recipient has reported it as spam
)

// feedbackReport stands in for a provider in eventTypes. Its types are those of RFC 5965, 6430 and 6591.
const feedbackReport = "feedback report"

// eventTypes has the documented types of each provider. Subtypes follow a slash, and one that is not listed means the
// same as its type. Someone who unsubscribes at a provider has the mail; the provider reports the next one as failed.
var eventTypes = map[string]map[string]meaning{
	providerSendGrid: {
		"processed":               meansNothing,
		"deferred":                meansNothing,
		"open":                    meansNothing,
		"click":                   meansNothing,
		"account_status_change":   meansNothing,
		"unsubscribe":             meansNothing,
		"group_unsubscribe":       meansNothing,
		"group_resubscribe":       meansNothing,
		"delivered":               meansDelivered,
		"bounce/bounce":           meansBounce,
		"dropped/Bounced Address": meansBounce,
		"dropped/Invalid":         meansBounce,
		"bounce":                  meansRejection,
		"dropped":                 meansRejection,
		"spamreport":              meansComplaint,
	},
	providerMailgun: {
		"accepted":                         meansNothing,
		"failed/temporary":                 meansNothing,
		"opened":                           meansNothing,
		"clicked":                          meansNothing,
		"unsubscribed":                     meansNothing,
		"stored":                           meansNothing,
		"list_member_uploaded":             meansNothing,
		"list_member_upload_error":         meansNothing,
		"list_uploaded":                    meansNothing,
		"delivered":                        meansDelivered,
		"failed/permanent/bounce":          meansBounce,
		"failed/permanent/suppress-bounce": meansBounce,
		"failed":                           meansFailure,
		"rejected":                         meansRejection,
		"complained":                       meansComplaint,
	},
	providerPostmark: {
		"Open":                           meansNothing,
		"Click":                          meansNothing,
		"SubscriptionChange":             meansNothing,
		"Bounce/Transient":               meansNothing,
		"Bounce/Subscribe":               meansNothing,
		"Bounce/Unsubscribe":             meansNothing,
		"Bounce/OpenRelayTest":           meansNothing,
		"Bounce/InboundError":            meansNothing,
		"Delivery":                       meansDelivered,
		"Bounce/HardBounce":              meansBounce,
		"Bounce/BadEmailAddress":         meansBounce,
		"Bounce":                         meansFailure,
		"Bounce/SoftBounce":              meansFailure,
		"Bounce/DnsError":                meansFailure,
		"Bounce/Unknown":                 meansFailure,
		"Bounce/AutoResponder":           meansMaybeFailure,
		"Bounce/AddressChange":           meansRejection,
		"Bounce/Blocked":                 meansRejection,
		"Bounce/ChallengeVerification":   meansRejection,
		"Bounce/DMARCPolicy":             meansRejection,
		"Bounce/ManuallyDeactivated":     meansRejection,
		"Bounce/SMTPApiError":            meansRejection,
		"Bounce/SpamNotification":        meansRejection,
		"Bounce/TemplateRenderingFailed": meansRejection,
		"Bounce/Unconfirmed":             meansRejection,
		"Bounce/VirusNotification":       meansRejection,
		"SpamComplaint":                  meansComplaint,
		"Bounce/SpamComplaint":           meansComplaint,
	},
	providerSES: {
		"Send":                                   meansNothing,
		"DeliveryDelay":                          meansNothing,
		"Open":                                   meansNothing,
		"Click":                                  meansNothing,
		"Subscription":                           meansNothing,
		"Delivery":                               meansDelivered,
		"Bounce/Permanent":                       meansBounce,
		"Bounce":                                 meansFailure,
		"Bounce/Transient":                       meansMaybeFailure,
		"Bounce/Transient/MailboxFull":           meansFailure,
		"Bounce/Transient/MessageTooLarge":       meansFailure,
		"Bounce/Transient/ContentRejected":       meansFailure,
		"Bounce/Transient/AttachmentRejected":    meansFailure,
		"Bounce/Transient/CustomTimeoutExceeded": meansFailure,
		"Reject":                                 meansRejection,
		"Rendering Failure":                      meansRejection,
		"Bounce/Permanent/UnsubscribedRecipient": meansRejection,
		"Complaint/OnAccountSuppressionList":     meansRejection,
		"Complaint/OnTenantSuppressionList":      meansRejection,
		"Complaint":                              meansComplaint,
	},
	feedbackReport: {
		"auth-failure": meansNothing,
		"not-spam":     meansNothing,
		"virus":        meansNothing,
		"other":        meansNothing,
		"abuse":        meansComplaint,
		"fraud":        meansComplaint,
		"opt-out":      meansComplaint,
	},
}

// meaningOf returns the meaning of a type and its subtypes, or 0 if the type is unknown.
func meaningOf(provider string, types ...string) meaning {
	for n := len(types); n > 0; n-- {
		if m := eventTypes[provider][strings.Join(types[:n], "/")]; m != 0 {
			return m
		}
	}
	return 0
}

// outcome returns the outcome of a mailReport, given the provider's reason.
func (m meaning) outcome(reason string) string {
	switch {
	case m == meansDelivered:
		return outcomeDelivered
	case m == meansComplaint:
		return event.ReasonComplained
	case m == meansRejection, m == meansBounce && protocol.BusyMailbox.MatchString(reason):
		return reasonRejected
	case m == meansBounce:
		return event.ReasonBounced
	case m == meansFailure, m == meansMaybeFailure && refusalLine.MatchString(reason):
		return failure(reason)
	}
	return ""
}
