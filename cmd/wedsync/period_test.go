package main

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
)

func TestCommandsReadAPeriodAlike(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"deliveries", "deliveries --csv", "audit", "dead list", "dead replay --all", "integrations backfill crm"} {
		for flags, want := range map[string][]string{
			"--since 2026-06-01 --until 2026-06-07 --time-zone Europe/Berlin": {"2026-05-31T22:00:00Z", "2026-06-07T22:00:00Z"},
			"--month 2026-03 --time-zone Europe/Berlin":                       {"2026-02-28T23:00:00Z", "2026-03-31T22:00:00Z"},
			"--since 2026-06-01 --until 2026-06-07":                           {"2026-06-01T00:00:00Z", "2026-06-08T00:00:00Z"},
			"--since 2026-06-01T10:00:00Z --time-zone Europe/Berlin":          {"2026-06-01T10:00:00Z"},
			"--since 2026-06-01 --time-zone Berlin":                           nil,
		} {
			node := newStandIn(t, nil)
			got := wedsync(t, strings.Fields(command+" "+flags+" --addr "+node.URL)...)
			sent, _ := url.QueryUnescape(fmt.Sprint(node.called()))
			if want == nil && (got.code != exitUsage || len(node.called()) > 0) {
				t.Errorf("%s %s: %+v, after %s", command, flags, got, sent)
			}
			for _, bound := range want {
				if !strings.Contains(sent, bound) {
					t.Errorf("%s %s sent %s, want %s: %+v", command, flags, sent, bound, got)
				}
			}
		}
	}
}
