package node_test

import (
	"testing"

	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestSpaceTrouble(t *testing.T) {
	t.Parallel()
	fills := []retention.Fill{{Part: "dead", Ratio: 0.9}, {Part: "events", Ratio: 0.79}, {Part: "records", Ratio: 0.97, GivesWay: true}}
	fills = append(fills, retention.Fill{Part: "events", Ratio: 0.95, MakesRoom: true})
	const dead = "dead is 90 % full; when full, it refuses new entries; raise log.deadBytes"
	for clickhouse, want := range map[string]string{
		node.ClickHouseOff: dead,
		recording.Auto:     dead + ". records is 97 % full; when full, it removes its oldest entries; raise log.recordBytes",
	} {
		if got := node.SpaceTrouble(fills, clickhouse); got != want {
			t.Errorf("clickhouse %s: %q, want %q", clickhouse, got, want)
		}
	}
}
