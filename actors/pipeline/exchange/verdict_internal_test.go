package exchange

import (
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// An authentication failure is retried if the node's clock is wrong. Otherwise the adapter's verdict stands.
func TestAuthFailureIsRetriedIfClockIsWrong(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 6, 12, 14, 0, 0, 0, time.UTC)
	pause := contract.Verdict{Kind: contract.KindPause, Reason: "http_401", Detail: "message timestamp too new"}
	for name, c := range map[string]struct {
		said   contract.Verdict
		status int
		date   string
		detail string // empty if the adapter's verdict stands
	}{
		"ahead":         {pause, 401, now.Add(-time.Hour).Format(http.TimeFormat), "1h0m0s ahead of the vendor's clock; http_401: message timestamp too new"},
		"behind":        {pause, 403, now.Add(150 * time.Second).Format(http.TimeFormat), "2m30s behind the vendor's"},
		"about right":   {pause, 401, now.Add(-119 * time.Second).Format(http.TimeFormat), ""},
		"no date":       {pause, 401, "", ""},
		"moved":         {pause, 308, now.Add(-time.Hour).Format(http.TimeFormat), ""},
		"not a refusal": {contract.Verdict{Kind: contract.KindDead, Reason: "http_422"}, 422, now.Add(-time.Hour).Format(http.TimeFormat), ""},
	} {
		got := retryOnClockSkew(c.said, &event.Answer{Status: c.status, Header: http.Header{"Date": {c.date}}}, now)
		if c.detail == "" {
			if !reflect.DeepEqual(got, c.said) {
				t.Errorf("%s: %+v, want %+v", name, got, c.said)
			}
		} else if got.Kind != contract.KindRetry || !got.Fault || got.Reason != event.ReasonClock || !strings.Contains(got.Detail, c.detail) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
