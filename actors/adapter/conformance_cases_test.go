package adapter_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// way is one way of connecting a vendor. Its golden files are in testdata/<vendor>/<name>.
type way struct {
	name     string
	connect  func(v vendors.Vendor, id string) (event.Integration, event.Secrets)
	outgoing string // the secret that authenticates outgoing requests
	faults   []faultCase
}

// faultCase is a fault and the verdict that it must produce.
type faultCase struct {
	name    string
	fault   vendors.Fault
	kind    contract.Kind
	faulted bool
	reason  string
	after   time.Duration
	taken   bool
}

func plain(v vendors.Vendor, id string) (event.Integration, event.Secrets) { return v.Integration(id) }

// ways must have an entry for every registered vendor.
func ways() map[string][]way {
	signed := []way{{name: "webhook", connect: plain, outgoing: "signing", faults: signedFaults()}}
	return map[string][]way{
		"studiocloud":   signed,
		"venuemaster":   signed,
		"partyrental":   signed,
		"eventplanning": signed,
		"irisworks":     signed,
		"shootq":        signed,
		"vsco": {
			{name: "rest", connect: plain, outgoing: "api_key", faults: httpFaults()},
			{name: "replacing", outgoing: "api_key", faults: httpFaults(), connect: func(v vendors.Vendor, id string) (event.Integration, event.Secrets) {
				v.(*vendors.VSCO).ReplaceEntries()
				return plain(v, id)
			}},
		},
		"tripleseat": {{name: "rest", connect: plain, outgoing: "client_secret", faults: tripleseatFaults()}},
		"webhook": {
			{name: "standard", connect: plain, outgoing: "signing", faults: signedFaults()},
			{name: "cloudevents", outgoing: "signing", faults: signedFaults(), connect: func(v vendors.Vendor, id string) (event.Integration, event.Secrets) {
				return v.(*vendors.AnySystem).CloudEventsIntegration(id)
			}},
		},
		"whatsapp": {
			{name: "template", connect: plain, outgoing: "access_token", faults: whatsAppFaults()},
			{name: "text", outgoing: "access_token", faults: whatsAppTextFaults(), connect: func(v vendors.Vendor, id string) (event.Integration, event.Secrets) {
				in, secrets := v.Integration(id)
				return adaptertest.WithSetting(in, "mode", "text"), secrets
			}},
		},
		"sms": {{name: "key", connect: func(v vendors.Vendor, id string) (event.Integration, event.Secrets) {
			in, secrets := v.Integration(id)
			return adaptertest.WithSetting(in, "webhook_url", "https://weddings.example.com/api/webhooks/sms/"+id), secrets
		}, outgoing: "api_key_secret", faults: smsFaults()}},
		"slack": {
			{name: "webhook", connect: plain, outgoing: "webhook_url", faults: slackHookFaults()},
			{name: "bot", outgoing: "bot_token", faults: slackBotFaults(), connect: func(v vendors.Vendor, id string) (event.Integration, event.Secrets) {
				return v.(*vendors.Slack).BotIntegration(id)
			}},
		},
		"google-calendar": {{name: "rest", connect: plain, outgoing: "refresh_token", faults: googleFaults()}},
		"email":           {{name: "smtp", connect: plain, outgoing: "password", faults: emailFaults()}},
	}
}

// transportFaults returns the faults that apply to every protocol.
func transportFaults() []faultCase {
	return []faultCase{
		{name: "slow", fault: vendors.Fault{Latency: event.Duration(time.Millisecond), Jitter: event.Duration(time.Millisecond)}, kind: contract.KindDelivered, taken: true},
		{name: "reset", fault: vendors.Fault{Reset: true}, kind: contract.KindRetry, faulted: true},
		{name: "hang", fault: vendors.Fault{Hang: true}, kind: contract.KindRetry, faulted: true},
		{name: "answer lost", fault: vendors.Fault{LoseAnswer: true}, kind: contract.KindRetry, faulted: true, taken: true},
	}
}

func httpFaults() []faultCase {
	return []faultCase{
		{name: "400", fault: vendors.Fault{Status: 400}, kind: contract.KindDead, reason: "http_400"},
		{name: "401", fault: vendors.Fault{Status: 401}, kind: contract.KindPause, reason: "http_401"},
		{name: "403", fault: vendors.Fault{Status: 403}, kind: contract.KindPause, reason: "http_403"},
		{name: "404", fault: vendors.Fault{Status: 404}, kind: contract.KindDead, reason: "http_404"},
		{name: "408", fault: vendors.Fault{Status: 408}, kind: contract.KindRetry, faulted: true, reason: "http_408"},
		{name: "410", fault: vendors.Fault{Status: 410}, kind: contract.KindPause, reason: "http_410"},
		{name: "429", fault: vendors.Fault{Status: 429, RetryAfter: event.Duration(7 * time.Second)}, kind: contract.KindRetry, reason: "http_429", after: 7 * time.Second},
		{name: "302", fault: vendors.Fault{Status: 302}, kind: contract.KindRetry, faulted: true, reason: "http_302"},
		{name: "308", fault: vendors.Fault{Status: 308}, kind: contract.KindPause, reason: "http_308"},
		{name: "500", fault: vendors.Fault{Status: 500}, kind: contract.KindRetry, faulted: true, reason: "http_500"},
		{name: "502", fault: vendors.Fault{Status: 502}, kind: contract.KindRetry, faulted: true, reason: "http_502"},
		{name: "503", fault: vendors.Fault{Status: 503, RetryAfter: event.Duration(2 * time.Second)}, kind: contract.KindRetry, faulted: true, reason: "http_503", after: 2 * time.Second},
		{name: "504", fault: vendors.Fault{Status: 504}, kind: contract.KindRetry, faulted: true, reason: "http_504"},
	}
}

// signedFaults is like httpFaults, but a 404 is retried.
func signedFaults() []faultCase {
	all := slices.DeleteFunc(httpFaults(), func(f faultCase) bool { return f.fault.Status == 404 })
	return append(all, faultCase{name: "404", fault: vendors.Fault{Status: 404}, kind: contract.KindRetry, faulted: true, reason: "http_404"})
}

// tripleseatFaults is like httpFaults, but a 401 triggers a token request, which is also rejected.
func tripleseatFaults() []faultCase {
	all := slices.DeleteFunc(httpFaults(), func(f faultCase) bool { return f.fault.Status == 401 })
	return append(all, faultCase{name: "401", fault: vendors.Fault{Status: 401, Code: "invalid_client"}, kind: contract.KindPause, reason: "invalid_client"})
}

// googleFaults is like httpFaults, but a rate limit can be a 403, and a write that finds its entry changed is repeated.
func googleFaults() []faultCase {
	all := slices.DeleteFunc(httpFaults(), func(f faultCase) bool { return f.fault.Status == 404 || f.fault.Status == 410 })
	for _, status := range []int{404, 409, 410, 412} {
		all = append(all, faultCase{name: fmt.Sprint(status), fault: vendors.Fault{Status: status}, kind: contract.KindRetry, reason: fmt.Sprint("http_", status)})
	}
	for _, code := range []string{"rateLimitExceeded", "userRateLimitExceeded", "quotaExceeded"} {
		all = append(all, faultCase{name: code, fault: vendors.Fault{Code: code}, kind: contract.KindRetry, reason: "rate_limited"})
	}
	return append(all, faultCase{name: "accessNotConfigured", fault: vendors.Fault{Code: "accessNotConfigured"}, kind: contract.KindPause, reason: "http_403"})
}

func coded(kind contract.Kind, faulted bool, after time.Duration, codes ...string) []faultCase {
	var all []faultCase
	for _, code := range codes {
		all = append(all, faultCase{
			name: code, fault: vendors.Fault{Code: code}, kind: kind, faulted: faulted, reason: code, after: after,
		})
	}
	return all
}

func whatsAppFaults() []faultCase {
	return slices.Concat(
		coded(contract.KindRetry, true, 0, "2", "131000", "131016", "131057", "133004"),
		coded(contract.KindRetry, false, 0, "4", "80007", "130429", "131064"),
		coded(contract.KindRetry, false, 4*time.Second, "131056"),
		coded(contract.KindRetry, false, 24*time.Hour, "131049"),
		coded(contract.KindRetry, false, time.Hour, "132015"), // the general template itself
		coded(contract.KindPause, false, 0, "0", "10", "190", "200", "299", "368", "131031", "131042", "131048"),
		coded(contract.KindDead, false, 0, "100", "131008", "131009", "131026", "131051", "131062", "132000", "132001", "132005", "132007", "132012"),
		coded(contract.KindDead, false, 0, "131047"), // a template has no 24-hour window, so there is no fallback
		[]faultCase{
			{name: "429", fault: vendors.Fault{Status: 429, RetryAfter: event.Duration(3 * time.Second)}, kind: contract.KindRetry, reason: "130429", after: 3 * time.Second},
			{name: "131050", fault: vendors.Fault{Code: "131050"}, kind: contract.KindDead, reason: event.ReasonOptedOut},
			{name: "503 with a code not listed", fault: vendors.Fault{Status: 503, Code: "999999"}, kind: contract.KindRetry, faulted: true, reason: "999999"},
			{name: "400 with a code not listed", fault: vendors.Fault{Status: 400, Code: "999999"}, kind: contract.KindDead, reason: "999999"},
			{name: "200 with a code not listed", fault: vendors.Fault{Status: 200, Code: "999999"}, kind: contract.KindDead, reason: "999999"},
		},
	)
}

func whatsAppTextFaults() []faultCase {
	return coded(contract.KindInstead, false, 0, "131047")
}

func smsFaults() []faultCase {
	return slices.Concat(
		coded(contract.KindRetry, false, 0, "20429", "14107", "30001"),
		coded(contract.KindRetry, true, 0, "20500", "20503"),
		coded(contract.KindPause, false, 0, "20003", "20005", "21659", "21704"),
		coded(contract.KindDead, false, 0, "21211", "21408", "21612", "21614", "21617", "21999"),
		[]faultCase{
			{name: "21610", fault: vendors.Fault{Code: "21610"}, kind: contract.KindDead, reason: event.ReasonOptedOut},
			{name: "429", fault: vendors.Fault{Status: 429, RetryAfter: event.Duration(3 * time.Second)}, kind: contract.KindRetry, reason: "20429", after: 3 * time.Second},
			{name: "502", fault: vendors.Fault{Status: 502}, kind: contract.KindRetry, faulted: true, reason: "http_502"},
		},
	)
}

func slackHookFaults() []faultCase {
	return slices.Concat(
		coded(contract.KindDead, false, 0, "invalid_payload", "user_not_found", "invalid_blocks", "no_text"),
		coded(contract.KindPause, false, 0, "action_prohibited", "channel_not_found", "no_service", "channel_is_archived"),
		coded(contract.KindRetry, true, 0, "rollup_error"),
		[]faultCase{
			{name: "429", fault: vendors.Fault{Status: 429, RetryAfter: event.Duration(time.Second)}, kind: contract.KindRetry, reason: "rate_limited", after: time.Second},
			{name: "503", fault: vendors.Fault{Status: 503}, kind: contract.KindRetry, faulted: true, reason: "http_503"},
			{name: "200 but not ok", fault: vendors.Fault{Status: 200, Code: "<html>"}, kind: contract.KindRetry, faulted: true, reason: "unexpected_answer"},
		},
	)
}

func slackBotFaults() []faultCase {
	return slices.Concat(
		coded(contract.KindRetry, false, 0, "ratelimited", "rate_limited"),
		coded(contract.KindRetry, true, 0, "service_unavailable", "request_timeout", "fatal_error", "internal_error"),
		coded(contract.KindPause, false, 0, "invalid_auth", "token_revoked", "missing_scope", "not_in_channel", "is_archived"),
		coded(contract.KindDead, false, 0, "invalid_blocks", "msg_too_long", "a_code_of_tomorrow"),
		[]faultCase{
			{name: "429", fault: vendors.Fault{Status: 429, RetryAfter: event.Duration(30 * time.Second)}, kind: contract.KindRetry, reason: "ratelimited", after: 30 * time.Second},
			{name: "503", fault: vendors.Fault{Status: 503}, kind: contract.KindRetry, faulted: true, reason: "service_unavailable"},
		},
	)
}

func emailFaults() []faultCase {
	smtp := func(status int, kind contract.Kind, faulted bool) faultCase {
		c := faultCase{
			name: fmt.Sprint(status), fault: vendors.Fault{Status: status}, kind: kind, faulted: faulted, reason: fmt.Sprintf("smtp_%d", status),
		}
		switch {
		case kind == contract.KindPause:
			c.after = 5 * time.Minute
		case kind == contract.KindRetry && !faulted:
			c.after = time.Second
		}
		return c
	}
	rcpt := smtp(452, contract.KindRetry, false)
	rcpt.name, rcpt.fault.Stage = "452 for a recipient", "rcpt"
	unknown := faultCase{name: "550 for one recipient of two", kind: contract.KindDelivered, taken: true}
	unknown.fault = vendors.Fault{Status: 550, Stage: "rcpt", Contains: "jonas"}
	return []faultCase{
		smtp(421, contract.KindRetry, true), smtp(450, contract.KindRetry, false), smtp(451, contract.KindRetry, false),
		smtp(452, contract.KindRetry, false), smtp(530, contract.KindPause, false), smtp(535, contract.KindPause, false),
		smtp(550, contract.KindDead, false), smtp(552, contract.KindDead, false), smtp(554, contract.KindDead, false),
		rcpt, unknown,
	}
}
