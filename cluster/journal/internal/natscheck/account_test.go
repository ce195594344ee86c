package natscheck_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/natscheck"
)

func TestLimits(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	// Two streams of 10 MiB go from have replicas to three.
	streams := func(have int) []natscheck.Stream {
		s := natscheck.Stream{Name: "EV", Bytes: int64(min(have, 1)) * 10 * mib, WantedBytes: 10 * mib, Replicas: have, WantedReplicas: 3}
		return []natscheck.Stream{s, s}
	}
	tier := func(store int64, maxStreams, streams int, reserved uint64) jetstream.Tier {
		return jetstream.Tier{Streams: streams, ReservedStore: reserved * mib, Limits: jetstream.AccountLimits{MaxStore: store * mib, MaxStreams: maxStreams}}
	}
	tiered := func(name string, t jetstream.Tier) jetstream.AccountInfo {
		return jetstream.AccountInfo{Tiers: map[string]jetstream.Tier{name: t}}
	}
	for name, c := range map[string]struct {
		account jetstream.AccountInfo
		have    int
		want    string
	}{
		"unlimited":             {jetstream.AccountInfo{Tier: tier(-1, -1, 0, 0)}, 0, "[]"},
		"an exact fit":          {jetstream.AccountInfo{Tier: tier(60, 2, 0, 0)}, 0, "[]"},
		"each replica counts":   {jetstream.AccountInfo{Tier: tier(59, 2, 0, 0)}, 0, "raise max_file to 60MB"},
		"other streams count":   {jetstream.AccountInfo{Tier: tier(60, 3, 1, 5)}, 0, "raise max_file to 65MB"},
		"too few streams":       {jetstream.AccountInfo{Tier: tier(60, 2, 1, 0)}, 0, "raise max_streams to 3"},
		"more replicas fit":     {jetstream.AccountInfo{Tier: tier(60, 2, 2, 20)}, 1, "[]"},
		"more replicas do not":  {jetstream.AccountInfo{Tier: tier(20, 2, 2, 20)}, 1, "raise max_file to 60MB"},
		"nothing has to grow":   {jetstream.AccountInfo{Tier: tier(1, 1, 2, 20)}, 3, "[]"},
		"a tier counts once":    {tiered("R3", tier(20, 2, 0, 0)), 1, "[]"},
		"a tier is too small":   {tiered("R3", tier(19, 2, 0, 0)), 1, "raise max_file to 20MB"},
		"the tier is missing":   {tiered("R1", tier(-1, -1, 2, 20)), 1, "no storage in tier R3"},
		"a stream is too large": {jetstream.AccountInfo{Limits: jetstream.AccountLimits{MaxStore: -1, StoreMaxStreamBytes: mib}}, 0, "EV needs 10 MiB"},
	} {
		problems := natscheck.Limits(&c.account, streams(c.have))
		if got := fmt.Sprint(problems); len(problems) > 1 || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
