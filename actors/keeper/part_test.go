package keeper_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestJoinedPartsGetTheirOwnResults(t *testing.T) {
	t.Parallel()
	part := func(change uint64, source string, seqs ...uint64) keeper.Request {
		a := &keeper.Apply{Statement: &facts.Statement{Source: source, Stamp: event.Stamp{Seq: seqs[0]}}, Part: &keeper.Part{Change: change}}
		for _, seq := range seqs[1:] {
			a.Others = append(a.Others, keeper.Copy{Seq: seq})
		}
		return keeper.Request{Command: a}
	}
	// answer returns a result that names each copy of a request.
	answer := func(r keeper.Request) (result keeper.Result) {
		due := func(seq uint64) []keeper.DueResult {
			return []keeper.DueResult{{Content: &event.Content{Events: []uint64{seq}}}}
		}
		if a := keeper.PartIn(r); a != nil {
			result.Dues = due(a.Statement.Stamp.Seq)
			result.Others = collect.Map(a.Others, func(c keeper.Copy) []keeper.DueResult { return due(c.Seq) })
		}
		return result
	}
	requests := []keeper.Request{
		part(1, "api", 1, 4), {Command: &keeper.Flush{}}, part(2, "api", 8), part(1, "api", 2), part(1, "other", 7), part(1, "api", 3, 5, 6),
	}
	joined, split := keeper.JoinParts(requests)
	if len(joined) != 4 {
		t.Errorf("got %d requests, want 4", len(joined))
	}
	if got, want := asJSON(t, split(collect.Map(joined, answer))), asJSON(t, collect.Map(requests, answer)); got != want {
		t.Errorf("the results:\n%s\nwant:\n%s", got, want)
	}
}
