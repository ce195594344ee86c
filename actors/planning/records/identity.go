package records

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// identify sets what an adapter needs to distinguish the records of a couple's weddings. w may be nil.
func (p *preparation) identify(out *record.Wedding, w *wedding.Wedding) {
	duplicate, _ := origin.Removed(p.delivery)
	switch {
	case w != nil && duplicate == "":
		out.OwnKeys = collect.Map(slices.DeleteFunc(w.Keys(), w.Replaces), facts.PublicID)
	case duplicate == "" && len(p.delivery.Contents) > 0:
		out.OwnKeys = out.Keys
	default:
		out.OwnKeys = possibleKeys(cmp.Or(duplicate, out.ID))
	}
	out.Adopts = func(ctx context.Context, couple string, start time.Time) (bool, error) {
		if duplicate != "" && w != nil && w.CoupleID() != couple {
			return true, nil // the wedding has inherited the duplicate's couple, but not its record
		}
		others, err := p.Index.FindCurrent(ctx, wedding.Query{Match: func(e *wedding.Entry) bool {
			return slices.Contains(e.CoupleIDs, couple) && !slices.Contains(out.OwnKeys, facts.PublicID(e.Key))
		}})
		own := unknownDistance
		if w != nil && duplicate == "" {
			own = distance(w.Entry(), start)
		}
		return !slices.ContainsFunc(others, func(e *wedding.Entry) bool { return distance(e, start) < own }), err
	}
}

// possibleKeys returns the keys under which a wedding with an ID may have been stored. The first can be no other wedding's.
func possibleKeys(id string) []string {
	n := event.ParseWeddingName(id)
	if !n.IsNumber() {
		return []string{n.ID}
	}
	n.Kind = cmp.Or(n.Kind, event.WeddingID)
	return []string{n.String(), n.ID}
}

// unknownDistance is assumed for a wedding whose dates are unknown.
const unknownDistance = 24 * time.Hour

// distance returns how far a local time is from the nearest start that a wedding has or has had.
func distance(e *wedding.Entry, local time.Time) time.Duration {
	var all []time.Duration
	for _, text := range append([]string{e.Start}, e.Former...) {
		if start, bad := event.ReadMoment(text); bad == nil {
			_, offset := start.Zone()
			if start.AllDay {
				start.Time = start.Add(local.Sub(local.Truncate(24 * time.Hour)))
			}
			all = append(all, (start.Sub(local) + time.Duration(offset)*time.Second).Abs())
		}
	}
	if len(all) == 0 {
		return unknownDistance
	}
	return slices.Min(all)
}
