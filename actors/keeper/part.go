package keeper

import (
	"cmp"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
)

// Part marks an Apply that has only some copies of a change, because other nodes route the rest. The wedding's actor
// waits briefly for all parts, and merges them as one command.
type Part struct {
	Change uint64 `json:"change"` // a hash that all copies share
	Copies int    `json:"copies"` // the number that the sender has
	Of     int    `json:"of"`
	Queued bool   `json:"queued,omitempty"` // see Routing; the other nodes probably have a backlog too
	Late   bool   `json:"late,omitempty"`   // it is older than partsFresh
}

// partsFresh is the age up to which the other nodes are expected to be routing the same change.
const partsFresh = time.Second

// partOf describes this node's copies of a change. It returns nil if no others are expected.
func (it Intake) partOf(copies []Routing) *Part {
	ev := copies[0].Event
	if it.s.Journal.Alone() || !hasCopies(ev) || len(copies) >= ev.Copies {
		return nil
	}
	if copies[0].Statement.IsEmpty() { // the others may not need the wedding
		return nil
	}
	shared, err := event.Encode([]any{ev.ID, ev.Type, ev.WeddingID, ev.OccurredAt, ev.AcceptedAt, ev.Undated, ev.Intent, xxhash.Sum64(ev.Payload)})
	if err != nil {
		return nil
	}
	late := it.s.Now().Sub(ev.AcceptedAt) > partsFresh
	return &Part{Change: xxhash.Sum64(shared), Copies: len(copies), Of: ev.Copies, Queued: copies[0].Queued, Late: late}
}

// PartIn returns a request's command if that has a Part, and otherwise nil.
func PartIn(r Request) *Apply {
	if a, ok := r.Command.(*Apply); ok && a.Part != nil {
		return a
	}
	return nil
}

// joins reports whether another part, which may be nil, says the same about the same wedding.
func (a *Apply) joins(other *Apply) bool {
	if other == nil || a.Part.Change != other.Part.Change {
		return false
	}
	return speaksFor(other.Statement, a.Statement) && slices.Equal(a.Statement.Names, other.Statement.Names)
}

// with returns a command that also has the copies of another part.
func (a *Apply) with(other *Apply) *Apply {
	s := other.Statement
	first := Copy{Seq: s.Stamp.Seq, Channel: s.Channel, ChannelOwner: s.ChannelOwner, Dues: other.Dues}
	joined := *a
	joined.Others = slices.Concat(a.Others, []Copy{first}, other.Others)
	joined.Returned = cmp.Or(a.Returned, other.Returned)
	return &joined
}

// JoinParts makes one request of the parts of each change. split turns the results of the joined requests into one for
// each of the original ones.
func JoinParts(requests []Request) (joined []Request, split func([]Result) []Result) {
	type place struct{ request, firstCopy int }
	places := make([]place, len(requests))
	for i, r := range requests {
		part, at := PartIn(r), -1
		if part != nil {
			at = slices.IndexFunc(joined, func(earlier Request) bool { return part.joins(PartIn(earlier)) })
		}
		if at < 0 {
			places[i] = place{request: len(joined)}
			joined = append(joined, r)
			continue
		}
		earlier := PartIn(joined[at])
		places[i] = place{request: at, firstCopy: 1 + len(earlier.Others)}
		joined[at].Command = earlier.with(part)
	}
	return joined, func(results []Result) []Result {
		each := make([]Result, len(requests))
		for i, at := range places {
			each[i] = results[at.request]
			if part := PartIn(requests[i]); part != nil {
				each[i].keepCopies(at.firstCopy, 1+len(part.Others))
			}
		}
		return each
	}
}

// keepCopies reduces the result of an Apply to n of its copies.
func (r *Result) keepCopies(first, n int) {
	if len(r.Others) == 0 { // it had one copy, or no effect
		return
	}
	kept := append([][]DueResult{r.Dues}, r.Others...)[first : first+n]
	r.Dues, r.Others = kept[0], kept[1:]
}
