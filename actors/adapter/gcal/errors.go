package gcal

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// ErrAccountBlocked means that Google does not let an account use the calendar, whatever its owner allows.
var ErrAccountBlocked = errors.New("the Google account is restricted, or has no calendar")

var (
	errNoClient   = errors.New("this node has no Google client; set portal.google.clientId and portal.google.clientSecret")
	errNoCalendar = errors.New("the calendar no longer exists; its owner must connect it again")
	errUnreadable = errors.New("the response cannot be read")
)

// The errors that concern one person's account. Any other refusal may concern the client, which only the operator can fix.
var (
	// grantErrors end with a new consent. The first is from the token endpoint, and the second from the API.
	grantErrors = []string{"invalid_grant", "insufficientPermissions"}
	// accountErrors need another account, or a change by the account's administrator. The last two are from the API.
	accountErrors = []string{"policy_enforced", "admin_policy_enforced", "access_not_configured", "access_denied", "org_internal", "notACalendarUser", "domainPolicy"}
)

// failure is the first error in a response (developers.google.com/workspace/calendar/api/guides/errors).
type failure struct{ Domain, Reason, Message string }

func failureOf(a *event.Answer) failure {
	var body struct{ Error struct{ Errors []failure } }
	if json.Unmarshal(a.Body, &body) != nil || len(body.Error.Errors) == 0 {
		return failure{}
	}
	return body.Error.Errors[0]
}

// Classify uses the status and Google's error.
func (c *conn) Classify(_ *event.Delivery, a *event.Answer) contract.Verdict {
	v, f := protocol.ByStatus(a), failureOf(a)
	switch {
	case errors.Is(a.Err, errNoClient):
		return contract.Verdict{Kind: contract.KindPause, Reason: event.ReasonMisconfigured, Detail: a.Err.Error()}
	case errors.Is(a.Err, errNoCalendar):
		return contract.Verdict{Kind: contract.KindPause, Reason: event.ReasonCalendarDeleted, Detail: a.Err.Error()}
	case errors.Is(a.Err, oauth.ErrNoToken):
		v = c.tokens.Verdict(a)
		return forOwner(v, v.Reason)
	case v.Kind == contract.KindDelivered && a.Err != nil: // further requests may have been left out
		return contract.Verdict{Kind: contract.KindRetry, Fault: true, Reason: "unexpected_answer"}
	case v.Kind == contract.KindDelivered:
		return v
	case a.Status == http.StatusForbidden && f.Domain == "usageLimits" && f.Reason != "accessNotConfigured":
		v = contract.Verdict{Kind: contract.KindRetry, Reason: "rate_limited", RetryAfter: protocol.RetryAfter(a), Throttled: true}
	case slices.Contains([]int{http.StatusNotFound, http.StatusConflict, http.StatusGone, http.StatusPreconditionFailed}, a.Status):
		v.Kind = contract.KindRetry // the entry has changed since it was listed
	case f.Reason == "forbiddenForNonOrganizer": // it concerns one entry
		v.Kind = contract.KindDead
	}
	v.Detail = cmp.Or(v.Detail, protocol.Detail(f.Reason+" "+f.Message))
	return forOwner(v, f.Reason)
}

// forOwner returns v, unless Google's error code shows that only the calendar's owner can restore the access.
func forOwner(v contract.Verdict, code string) contract.Verdict {
	switch {
	case slices.Contains(grantErrors, code):
		v.Detail = "the access has been revoked or has expired; the calendar's owner must connect it again"
	case slices.Contains(accountErrors, code):
		v.Detail = ErrAccountBlocked.Error() + " (" + code + "); the calendar's owner must connect another account"
	default:
		return v
	}
	return contract.Verdict{Kind: contract.KindPause, Reason: event.ReasonRevoked, Detail: v.Detail}
}
