package adapter

import (
	"net/http"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// byStatus classifies an HTTP response by its status alone. It follows Standard Webhooks 1.0: only 2xx is a
// success, redirects are failures and are never followed, 410 disables the endpoint, and 429, 502 and 504 ask
// the sender to slow down. A status that would reject any request, such as 401, pauses the integration,
// because the cause may be a temporary fault in a proxy.
//
// A 2xx response counts as delivered even if its body was cut off.
func byStatus(a *event.Answer) Verdict {
	if a.Status == 0 {
		return noAnswer()
	}
	v := Verdict{Reason: "http_" + strconv.Itoa(a.Status)}
	switch s := a.Status; {
	case s >= 200 && s < 300:
		return Verdict{Kind: KindDelivered}
	case isRedirect(a):
		v.Kind, v.Detail = KindPause, "moved to "+detail(a.Header.Get("Location"))+"; redirects are not followed, so change the integration to that URL"
	case s == http.StatusMovedPermanently, s == http.StatusPermanentRedirect:
		v.Kind, v.Detail = KindPause, "the URL has moved; redirects are not followed, so enter the new URL"
	case s == http.StatusUnauthorized, s == http.StatusPaymentRequired, s == http.StatusForbidden, s == http.StatusProxyAuthRequired, s == http.StatusGone:
		v.Kind, v.RetryAfter = KindPause, retryAfter(a)
	case s == http.StatusTooManyRequests:
		v.Kind, v.RetryAfter, v.Throttled = KindRetry, retryAfter(a), true
	case s == http.StatusRequestTimeout, s == http.StatusTooEarly, s < 400, s >= 500:
		v.Kind, v.RetryAfter, v.Fault = KindRetry, retryAfter(a), true
	default:
		v.Kind = KindDead
	}
	return v
}

// isRedirect reports whether the response is a 301, 302, 303, 307 or 308 with a Location header.
func isRedirect(a *event.Answer) bool {
	switch a.Status {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return a.Header.Get("Location") != ""
	}
	return false
}

// noAnswer is the verdict for a missing or incomplete response. The caller fills in the reason.
func noAnswer() Verdict { return Verdict{Kind: KindRetry, Fault: true} }

// retryAfter parses the Retry-After header. An HTTP date is measured from the response's Date header, which is
// the vendor's clock, and is ignored if there is no Date header.
func retryAfter(a *event.Answer) time.Duration {
	sent, err := http.ParseTime(a.Header.Get("Date"))
	if err != nil {
		sent = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	return a.RetryAfter(sent)
}
