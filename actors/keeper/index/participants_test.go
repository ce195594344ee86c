package index_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/keeper/index"
)

func TestOnlyUpcomingWeddingsCountAsSeveral(t *testing.T) {
	t.Parallel()
	x := index.New(nil)
	for _, step := range []struct {
		key, entry string
		want       bool
	}{
		{"a", `{"start":"2027-06-12","owners":["supplierId=1","supplierId=1"]}`, false},
		{"b", `{"start":"2027-05-31","owners":["supplierId=1"]}`, false},
		{"b", `{"start":"2027-06-01","owners":["supplierId=1"]}`, true},
		{"b", `{"start":"2027-06-01","owners":["supplierId=1"],"cancelled":true}`, false},
		{"b", `{"start":"2027-06-01","owners":["supplierId=2"]}`, false},
		{"c", `{"start":"2027-06-19","owners":["supplierId=1"]}`, true},
		{"a", `null`, false},
		{"b", `{"start":"2027-06-01","owners":["supplierId=1"]}`, true},
	} {
		index.ChangeEntry(x, step.key, []byte(step.entry))
		if got := x.HasSeveralFrom("supplierId=1", "2027-06-01"); got != step.want {
			t.Errorf("after %s became %s: %t, want %t", step.key, step.entry, got, step.want)
		}
	}
}
