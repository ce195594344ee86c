package routing

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wI2L/jsondiff"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// Limits on the details in a comparison. Its counts are always complete.
const (
	maxDifferences = 100     // differences in a comparison of mappings; if exceeded: the others are left out
	maxPatchBytes  = 4 << 10 // size of one such difference; if exceeded: only its size is reported
)

// Comparison describes how deliveries would change if a mapping were stored.
type Comparison struct {
	Events       int          `json:"events" doc:"Number of events compared."`
	FirstSeq     uint64       `json:"firstSeq,omitempty" doc:"Sequence number of the oldest event compared."`
	LastSeq      uint64       `json:"lastSeq,omitempty" doc:"Sequence number of the newest event compared."`
	Unchanged    int          `json:"unchanged" doc:"Number of deliveries that would not change."`
	Integrations []Changes    `json:"integrations" nullable:"false" doc:"Integrations whose deliveries would change."`
	Differences  []Difference `json:"differences" nullable:"false" doc:"The first 100 deliveries that would change, oldest first."`
	More         int          `json:"more,omitempty" doc:"Number of further differences that are counted but not listed."`
}

// Changes counts the differences for one integration.
type Changes struct {
	Integration string `json:"integration"`
	More        int    `json:"more" doc:"Number of events that the integration would start to receive."`
	Fewer       int    `json:"fewer" doc:"Number of events that the integration would no longer receive."`
	Other       int    `json:"other" doc:"Number of events that the integration would receive with a different body."`
	Dead        int    `json:"dead" doc:"Number of additional events that would become dead letters."`
	Later       int    `json:"later,omitempty" doc:"Number of events whose quiet hours or digest would change."`
	Skipped     int    `json:"skipped,omitempty" doc:"Number of additional events for the participants that would be skipped."`
}

// Difference describes how the delivery of one event to one integration would change.
type Difference struct {
	Seq         uint64          `json:"seq"`
	EventID     string          `json:"eventId"`
	Channel     string          `json:"channel"`
	Type        string          `json:"type"`
	Integration string          `json:"integration"`
	Recipient   string          `json:"recipient,omitempty" doc:"The recipient that the mapping names."`
	Change      string          `json:"change" enum:"more,fewer,other,dead,later,skipped"`
	Before      Fate            `json:"before"`
	After       Fate            `json:"after"`
	Patch       json.RawMessage `json:"patch,omitempty" doc:"JSON Patch (RFC 6902) from the old body to the new one, with test operations that show the old values."`
	PatchBytes  int             `json:"patchBytes,omitempty" doc:"Size of the patch in bytes, if it is too large to include."`
}

// Fate is the result of routing an event to one integration.
type Fate struct {
	Mapping string `json:"mapping,omitempty" doc:"The mapping that selects the integration."`
	Outcome string `json:"outcome" enum:"sent,skipped,dead,none"`
	Reason  string `json:"reason,omitempty"`
	Detail  string `json:"detail,omitempty"`

	body []byte
}

// The outcomes of a Fate.
const (
	fateSent    = "sent"
	fateSkipped = "skipped"
	fateDead    = "dead"
	fateNone    = "none"
)

// Compare routes events with the stored mappings and again with m applied, and returns the differences. It makes
// no calls and stores nothing. It returns a *registry.InvalidError if m is invalid, or the error of ctx.
func (r *Router) Compare(ctx context.Context, m event.Mapping, events []*event.Event) (Comparison, error) {
	draft, err := r.Registry.Try(m)
	if err != nil {
		return Comparison{}, err
	}
	c := Comparison{Events: len(events), Integrations: []Changes{}, Differences: []Difference{}}
	changes := map[string]*Changes{}
	for i, ev := range events {
		if err := ctx.Err(); err != nil {
			return Comparison{}, err
		}
		if i == 0 {
			c.FirstSeq = ev.Seq
		}
		c.LastSeq = ev.Seq
		before, after := r.fates(ctx, r.Registry.Resolve(ev), ev), r.fates(ctx, draft.Resolve(ev), ev)
		all := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
		slices.SortFunc(all, addressee.compare)
		for _, to := range slices.Compact(all) {
			c.add(changes, ev, to, before[to], after[to])
		}
	}
	for _, id := range slices.Sorted(maps.Keys(changes)) {
		c.Integrations = append(c.Integrations, *changes[id])
	}
	return c, nil
}

// addressee is the destination of a delivery.
type addressee struct{ integration, recipient string }

func (a addressee) compare(b addressee) int {
	return cmp.Or(strings.Compare(a.integration, b.integration), strings.Compare(a.recipient, b.recipient))
}

// fates routes an event to each matched integration and recipient, and returns the results.
func (r *Router) fates(ctx context.Context, matches []registry.Match, ev *event.Event) map[addressee]Fate {
	all := make(map[addressee]Fate, len(matches))
	for _, m := range matches {
		d, _, skipped, err := r.dryRun(ctx, m, ev, r.Now().UTC())
		f := Fate{Mapping: m.Mapping, Outcome: fateSent, body: PublicBody(d)}
		switch {
		case err != nil:
			f.Outcome, f.Reason, f.Detail = fateDead, Reason(err), err.Error()
		case skipped != "":
			f.Outcome, f.Reason, f.Detail = fateSkipped, skipped, describeSkip(skipped, m)
		default:
			f.Detail = m.When(ev.Type)
		}
		all[addressee{m.Entry.Integration.ID, m.Recipient}] = f
	}
	return all
}

// add compares the results for one event and addressee, updates the counts, and lists the difference if there is one.
func (c *Comparison) add(changes map[string]*Changes, ev *event.Event, to addressee, before, after Fate) {
	before.Outcome, after.Outcome = cmp.Or(before.Outcome, fateNone), cmp.Or(after.Outcome, fateNone)
	d := Difference{Seq: ev.Seq, EventID: ev.ID, Channel: ev.Channel, Type: ev.Type, Integration: to.integration, Recipient: to.recipient, Before: before, After: after}
	change := cmp.Or(changes[to.integration], &Changes{Integration: to.integration})
	sent, sends := before.Outcome == fateSent, after.Outcome == fateSent
	switch {
	case after.Outcome == fateDead && before.Outcome != fateDead:
		d.Change = "dead"
		change.Dead++
	case sends && !sent:
		d.Change = "more"
		change.More++
	case sent && !sends:
		d.Change = "fewer"
		change.Fewer++
	case sent && !bytes.Equal(before.body, after.body):
		d.Change = "other"
		change.Other++
	case sent && before.Detail != after.Detail:
		d.Change = "later"
		change.Later++
	case to.integration == event.ParticipantsID && after.Outcome == fateSkipped && before.Outcome == fateNone:
		d.Change = "skipped"
		change.Skipped++
	default:
		if sent {
			c.Unchanged++
		}
		return
	}
	changes[to.integration] = change
	if len(c.Differences) == maxDifferences {
		c.More++
		return
	}
	if d.Change == "other" {
		d.patch(before.body, after.body)
	}
	c.Differences = append(c.Differences, d)
}

// patch sets Patch to the difference between the bodies. If the patch is too large, it sets only PatchBytes.
func (d *Difference) patch(before, after []byte) {
	patch, err := jsondiff.CompareJSON(before, after, jsondiff.Invertible())
	if err != nil {
		return // one of the bodies is not JSON
	}
	if d.Patch, _ = json.Marshal(patch); len(d.Patch) > maxPatchBytes { // it was decoded from JSON
		d.Patch, d.PatchBytes = nil, len(d.Patch)
	}
}
